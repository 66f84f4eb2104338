package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.ClientMetricsSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// What a stored subscription to client metrics says. Source: Kafka 4.3.1 ClientMetricsConfigs.
///
/// @param metrics prefixes of the wanted names; `*` means all
/// @param intervalMs how often clients are to push
/// @param match what the client's attributes must look like, by their names; empty for all clients
public record ClientMetricsConfig(
        List<String> metrics, int intervalMs, Map<String, Pattern> match) {
    public static final String CLIENT_INSTANCE_ID = "client_instance_id";
    public static final String CLIENT_ID = "client_id";
    public static final String CLIENT_SOFTWARE_NAME = "client_software_name";
    public static final String CLIENT_SOFTWARE_VERSION = "client_software_version";
    public static final String CLIENT_SOURCE_ADDRESS = "client_source_address";
    public static final String CLIENT_SOURCE_PORT = "client_source_port";

    /// Stands for all metrics among the prefixes.
    public static final String ALL_METRICS = "*";

    private static final Set<String> ATTRIBUTES =
            Set.of(
                    CLIENT_INSTANCE_ID,
                    CLIENT_ID,
                    CLIENT_SOFTWARE_NAME,
                    CLIENT_SOFTWARE_VERSION,
                    CLIENT_SOURCE_ADDRESS,
                    CLIENT_SOURCE_PORT);

    /// Reads what a controller has let in. Should another release have stored something else, its
    /// default counts, and a condition that cannot be read is true of no client.
    public static ClientMetricsConfig of(Map<String, String> stored) {
        Map<String, Pattern> match = new HashMap<>();
        for (String pair : value(ClientMetricsSettings.MATCH, stored)) {
            Condition condition = Condition.of(pair);
            if (condition == null) {
                match.put(pair, Pattern.compile(""));
            } else {
                match.put(condition.attribute(), condition.pattern());
            }
        }
        return new ClientMetricsConfig(
                value(ClientMetricsSettings.METRICS, stored),
                value(ClientMetricsSettings.INTERVAL_MS, stored),
                Map.copyOf(match));
    }

    private static <T> T value(Setting<T> setting, Map<String, String> stored) {
        String text = stored.get(setting.name());
        return text == null || setting.admitted(text) == null
                ? setting.defaultValue()
                : setting.parse(text);
    }

    /// One `attribute=pattern` of `match`.
    public record Condition(String attribute, Pattern pattern) {
        /// @return null when it is none
        public static @Nullable Condition of(String pair) {
            String[] parts = pair.split("=", -1);
            if (parts.length != 2 || !ATTRIBUTES.contains(parts[0].trim())) {
                return null;
            }
            try {
                return new Condition(parts[0].trim(), Pattern.compile(parts[1].trim()));
            } catch (PatternSyntaxException _) {
                return null;
            }
        }
    }
}
