package dev.odradek.broker.config;

import dev.odradek.base.text.LinearPattern;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.OwnBalancerSettings;
import dev.odradek.controller.spi.BalancerConfig;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BalancerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Reads the balancer's settings from the properties file and the stored cluster defaults.
///
/// Apache Kafka stores these settings without validating them. No substitute for an invalid value
/// is safe: ignoring a broken `exclude` pattern, for example, would reassign the topics that it was
/// meant to protect. The balancer therefore only advises until the value is corrected.
final class BalancerConfigReader {
    private final Map<String, String> file;
    private final Map<String, String> stored;
    private final DynamicVariables variables;
    private final List<String> problems = new ArrayList<>();

    /// @param file already validated
    BalancerConfigReader(
            Map<String, String> file, Map<String, String> stored, DynamicVariables variables) {
        this.file = file;
        this.stored = stored;
        this.variables = variables;
    }

    /// Returns the warning about an invalid stored value.
    static String problem(Setting<?> setting, String stored) {
        return setting.invalidValueMessage(stored)
                + "; the balancer changes nothing until the value is corrected or deleted";
    }

    BalancerConfig read() {
        var mode = BalancerMode.valueOf(get(OwnBalancerSettings.MODE).toUpperCase(Locale.ROOT));
        var drain = new TreeSet<Integer>();
        get(OwnBalancerSettings.DRAIN).forEach(id -> drain.add(Integer.valueOf(id.trim())));
        String exclude = get(OwnBalancerSettings.EXCLUDE);
        Predicate<String> isExcluded =
                exclude.isEmpty()
                        ? BalancerSettings.DEFAULTS.isExcluded()
                        : LinearPattern.compile(exclude)::matches;
        long deadMs = get(OwnBalancerSettings.DEAD_MS);
        int diskPercent = get(OwnBalancerSettings.DISK_PERCENT);
        long bytesPerSecond = get(OwnBalancerSettings.BYTES_PER_SECOND);
        long frozenMs = get(OwnBalancerSettings.FROZEN_MS);
        return new BalancerConfig(
                new BalancerSettings(
                        mode.acts() && !problems.isEmpty() ? BalancerMode.ADVISE : mode,
                        drain,
                        isExcluded,
                        deadMs,
                        diskPercent,
                        bytesPerSecond,
                        frozenMs),
                problems);
    }

    private <T> T get(Setting<T> setting) {
        String dynamic = stored.get(setting.name());
        if (dynamic != null) {
            String resolved = variables.apply(dynamic);
            if (setting.tryParse(resolved) != null) {
                return setting.parse(resolved);
            }
            problems.add(problem(setting, dynamic));
        }
        String inFile = file.get(setting.name());
        return inFile == null ? setting.defaultValue() : setting.parse(inFile);
    }
}
