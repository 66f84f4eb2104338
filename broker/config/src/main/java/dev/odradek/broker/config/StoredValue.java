package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The interpretation of a setting's value as stored in the cluster metadata. Another release may
/// have stored a value that this release would reject, so stored values are not validated like new
/// input. An invalid value falls back to the nearest valid value that deletes no records.
///
/// @param value the value to use, or null to behave as if the setting were not stored
/// @param problem a one-line warning if the value differs from the stored text, otherwise null
public record StoredValue(@Nullable Object value, @Nullable String problem) {
    public static StoredValue of(Setting<?> setting, String text) {
        return of(setting, text, text);
    }

    /// @param stored the text before its variables were resolved, which is what [#problem] quotes
    public static StoredValue of(Setting<?> setting, String text, String stored) {
        Object value = setting.tryParse(text);
        if (value != null) {
            return new StoredValue(value, null);
        }
        Object fallback = setting.fallbackFor(text);
        String instead =
                fallback == null
                        ? "; it is ignored until it is changed"
                        : "; using " + shown(fallback) + " until it is changed";
        return new StoredValue(fallback, setting.invalidValueMessage(stored) + instead);
    }

    /// Returns the value to use for one of a resource's overrides, or `inherited` if it has none
    /// that is usable.
    @SuppressWarnings("unchecked") // same cast as in Setting.parse
    static <T extends @Nullable Object> T override(
            Map<String, String> overrides, Setting<T> setting, T inherited) {
        String text = overrides.get(setting.name());
        Object value = text == null ? null : of(setting, text).value();
        return value == null ? inherited : (T) value;
    }

    /// Like [#override(Map, Setting, Object)], for a setting that inherits nothing from the broker.
    static <T extends @Nullable Object> T override(
            Map<String, String> overrides, Setting<T> setting) {
        return override(overrides, setting, setting.defaultValue());
    }

    private static String shown(Object value) {
        String text = SettingType.render(value);
        return text.isEmpty() ? "an empty list" : text;
    }
}
