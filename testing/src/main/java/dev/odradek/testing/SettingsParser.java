package dev.odradek.testing;

import java.util.Map;
import java.util.TreeMap;

/// Parses settings of the form `name=value`.
final class SettingsParser {
    private SettingsParser() {}

    /// @throws IllegalArgumentException if a setting has another form
    static Map<String, String> parse(String where, String... settings) {
        Map<String, String> parsed = new TreeMap<>();
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException(
                        where + " has \"" + setting + "\", which is not of the form name=value");
            }
            parsed.put(setting.substring(0, equals).strip(), setting.substring(equals + 1).strip());
        }
        return parsed;
    }
}
