package dev.odradek.broker.simulation.cluster;

import dev.odradek.broker.config.setting.Bounds;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.setting.SupportLevel;
import dev.odradek.broker.config.table.Settings;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads from the settings table which settings and values are worth testing.
public final class SettingValues {
    private SettingValues() {}

    /// Returns the settings that have an effect on a node with plaintext listeners.
    public static Stream<Setting<?>> effectiveIn(Scope scope) {
        return Settings.of(scope).values().stream()
                .filter(setting ->
                        setting.supportLevel() == SupportLevel.SUPPORTED
                                || setting.supportLevel() == SupportLevel.FOR_CONTROLLERS);
    }

    public static boolean isNumeric(Setting<?> setting) {
        return setting.type().parse("0") instanceof Number;
    }

    /// Returns the minimum of a number if there is one, and 0 and -1 if they are valid.
    public static List<String> lowest(Setting<?> setting) {
        Object minimum = setting.fallbackFor(String.valueOf(Short.MIN_VALUE));
        return valid(setting, String.valueOf(minimum), "0", "-1").distinct().toList();
    }

    /// Returns the highest value of a number's type, if it is valid.
    public static Optional<String> highestOfType(Setting<?> setting) {
        return valid(setting, String.valueOf(Long.MAX_VALUE), String.valueOf(Integer.MAX_VALUE))
                .findFirst();
    }

    /// Returns the maximum of a number, or else the highest value of its type.
    static Optional<String> highest(Setting<?> setting) {
        return setting.bounds() instanceof Bounds.Between range
                ? Optional.of(range.max().toString())
                : highestOfType(setting);
    }

    /// Returns all values of a boolean or an enumeration, and none for other settings.
    static List<String> choices(Setting<?> setting) {
        if (setting.type() == SettingType.BOOLEAN) {
            return List.of("false", "true");
        }
        return setting.bounds() instanceof Bounds.OneOf oneOf ? oneOf.words() : List.of();
    }

    private static Stream<String> valid(Setting<?> setting, String... texts) {
        return Stream.of(texts)
                .flatMap(text -> Stream.ofNullable(setting.tryParse(text)))
                .map(String::valueOf);
    }
}
