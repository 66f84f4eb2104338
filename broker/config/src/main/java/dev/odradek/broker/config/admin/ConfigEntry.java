package dev.odradek.broker.config.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One entry of a DescribeConfigs response.
///
/// @param name the setting name
/// @param value the value as text; null if it is unset or sensitive
/// @param source the source of the value
/// @param readOnly whether the setting cannot be updated dynamically
/// @param sensitive whether the setting is a secret or has an unknown type
/// @param synonyms all candidate values in order of precedence
/// @param typeCode the protocol code of the type, 0 if unknown
/// @param doc the description; null if the setting is unknown
public record ConfigEntry(
        String name,
        @Nullable String value,
        ConfigSource source,
        boolean readOnly,
        boolean sensitive,
        List<ConfigValue> synonyms,
        byte typeCode,
        @Nullable String doc) {

    public ConfigEntry {
        synonyms = List.copyOf(synonyms);
    }

    /// Returns the entry for a logger's level, which has no type and no description.
    public static ConfigEntry ofLogger(String name, String level) {
        return new ConfigEntry(
                name, level, ConfigSource.BROKER_LOGGER, false, false, List.of(), (byte) 0, "");
    }

    /// A candidate value of a setting.
    ///
    /// @param name the name under which the value is set
    /// @param value the text as it was set; null if it is sensitive
    /// @param source the source of the value
    public record ConfigValue(String name, @Nullable String value, ConfigSource source) {}
}
