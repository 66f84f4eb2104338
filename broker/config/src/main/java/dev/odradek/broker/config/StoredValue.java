package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import org.jspecify.annotations.Nullable;

/// The interpretation of a stored value. Another release may have stored a value that this release
/// would reject, so it is not validated like new input. It falls back to the nearest valid value
/// that deletes no records.
///
/// @param value the value to use, or null to behave as if the setting were not stored
/// @param problem a one-line warning if the value differs from the stored text, otherwise null
public record StoredValue(@Nullable Object value, @Nullable String problem) {
    public static StoredValue of(Setting<?> setting, String text) {
        return of(setting, text, text);
    }

    /// @param stored the text before its variables were resolved; a problem quotes this text
    public static StoredValue of(Setting<?> setting, String text, String stored) {
        Object value = setting.admitted(text);
        if (value != null) {
            return new StoredValue(value, null);
        }
        Object standIn = setting.standIn(text);
        String instead =
                standIn == null
                        ? "; it is ignored until it is changed"
                        : "; using " + shown(standIn) + " until it is changed";
        return new StoredValue(standIn, setting.refusal(stored) + instead);
    }

    private static String shown(Object value) {
        String text = SettingType.render(value);
        return text.isEmpty() ? "an empty list" : text;
    }
}
