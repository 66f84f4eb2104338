package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import org.jspecify.annotations.Nullable;

/// What a stored text counts as. Another release may have stored what this one would refuse, so it
/// is never judged like new input: it counts as what is nearest to it and keeps all records.
///
/// @param value null where what holds without it holds
/// @param problem a line for people when the value is not what the text says, else null
public record StoredValue(@Nullable Object value, @Nullable String problem) {
    public static StoredValue of(Setting<?> setting, String text) {
        return of(setting, text, text);
    }

    /// @param stored the text before its variables were resolved, which is what a problem quotes
    public static StoredValue of(Setting<?> setting, String text, String stored) {
        Object value = setting.admitted(text);
        if (value != null) {
            return new StoredValue(value, null);
        }
        Object standIn = setting.standIn(text);
        String instead =
                standIn == null
                        ? "; it is ignored until it is changed"
                        : "; until it is changed it counts as " + shown(standIn);
        return new StoredValue(standIn, setting.refusal(stored) + instead);
    }

    private static String shown(Object value) {
        String text = SettingType.render(value);
        return text.isEmpty() ? "an empty list" : text;
    }
}
