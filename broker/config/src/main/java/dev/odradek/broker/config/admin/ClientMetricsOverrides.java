package dev.odradek.broker.config.admin;

import dev.odradek.broker.config.ClientMetricsConfig;
import dev.odradek.broker.config.admin.ChangeOutcome.Rejected;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.ClientMetricsSettings;
import dev.odradek.broker.config.table.Settings;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Validates the configuration of a client metrics subscription. Source: Kafka
/// ClientMetricsConfigs.validate.
final class ClientMetricsOverrides {
    private static final int MIN_INTERVAL_MS = 100;
    private static final int MAX_INTERVAL_MS = 3_600_000;

    private ClientMetricsOverrides() {}

    /// @param changed the new or changed values
    /// @return null if the values are valid
    static @Nullable Rejected check(Map<String, String> changed) {
        for (Map.Entry<String, String> entry : changed.entrySet()) {
            Setting<?> setting = Settings.find(Scope.CLIENT_METRICS, entry.getKey());
            if (setting == null) {
                return Rejected.invalidRequest(
                        "Unknown client metrics configuration: " + entry.getKey());
            }
            try {
                setting.parse(entry.getValue());
            } catch (InvalidSettingException e) {
                return Rejected.invalidConfig(e.line());
            }
        }
        String interval = changed.get(ClientMetricsSettings.INTERVAL_MS.name());
        if (interval != null) {
            int ms = ClientMetricsSettings.INTERVAL_MS.parse(interval);
            if (ms < MIN_INTERVAL_MS || ms > MAX_INTERVAL_MS) {
                return Rejected.invalidRequest(
                        "Invalid value "
                                + ms
                                + " for interval.ms, interval must be between 100 and 3600000 (1 hour)");
            }
        }
        return matches(changed.getOrDefault(ClientMetricsSettings.MATCH.name(), ""));
    }

    private static @Nullable Rejected matches(String text) {
        for (String pair : ClientMetricsSettings.MATCH.parse(text)) {
            if (ClientMetricsConfig.Condition.of(pair) == null) {
                return Rejected.invalidConfig("Illegal client matching pattern: " + pair);
            }
        }
        return null;
    }
}
