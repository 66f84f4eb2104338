package dev.odradek.broker.check;

import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.config.file.ConfigProviders;
import dev.odradek.broker.config.file.ServerProperties;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.storage.NodeDirectories;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads and validates the settings as a start does, and continues after each problem.
final class SettingsCheck {
    private SettingsCheck() {}

    /// @return the valid settings, or null if no valid configuration remains
    static @Nullable CheckedSettings run(CheckCommand command, Plugins plugins, Findings findings) {
        CheckedSettings settings = read(command, plugins, findings);
        if (settings != null) {
            checkValues(settings.values(), findings);
        }
        while (settings != null) {
            try {
                var _ = NodeDirectories.of(settings.config());
                return settings;
            } catch (InvalidSettingException e) {
                CheckedSettings rest = settings.without(e.line());
                if (!settings.isConsequence(e.line())) {
                    findings.problem(Area.SETTINGS, e.line());
                }
                settings = rest;
            }
        }
        return null;
    }

    /// Reports every malformed value, including those that a substitute layout would hide.
    private static void checkValues(Map<String, String> values, Findings findings) {
        values.forEach((name, value) -> {
            Setting<?> setting = Settings.find(Scope.BROKER, name);
            if (setting != null && setting.tryParse(value) == null) {
                findings.problem(Area.SETTINGS, setting.invalidValueMessage(value));
            }
        });
    }

    private static @Nullable CheckedSettings read(
            CheckCommand command, Plugins plugins, Findings findings) {
        Map<String, String> written;
        try {
            written = ServerProperties.load(command.file());
        } catch (InvalidSettingException e) {
            findings.problem(Area.SETTINGS, e.line());
            return null;
        }
        ServerProperties.override(written, command.overrides());
        findings.setSettings(written, written);
        try {
            Map<String, String> resolved =
                    ConfigProviders.resolve(written, System.getenv(), plugins::valueSource);
            findings.setSettings(written, resolved);
            return new CheckedSettings(resolved, Set.of(), false);
        } catch (InvalidSettingException e) {
            findings.problem(Area.SETTINGS, e.line());
            return withoutVariables(written, findings);
        }
    }

    private static CheckedSettings withoutVariables(
            Map<String, String> written, Findings findings) {
        List<String> unresolved =
                written.keySet().stream()
                        .filter(name -> written.getOrDefault(name, "").contains("${"))
                        .toList();
        CheckedSettings settings = new CheckedSettings(written, Set.of(), false);
        for (String name : unresolved) {
            findings.unchecked(Area.SETTINGS, name + ", because its variables cannot be resolved");
            settings = Objects.requireNonNullElse(settings.without(name), settings);
        }
        return settings;
    }
}
