package dev.odradek.broker.config;

import dev.odradek.base.text.BoundedRegexMatcher;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.ClientMetricsSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// A parsed client metrics subscription. Source: Kafka 4.3.1 ClientMetricsConfigs.
///
/// @param metrics prefixes of the subscribed metric names; `*` means all
/// @param intervalMs the interval at which clients push metrics
/// @param match the patterns that client attributes must match, by attribute name; empty matches
///   all clients
public record ClientMetricsConfig(
        List<String> metrics, int intervalMs, Map<String, Pattern> match) {
    public static final String CLIENT_INSTANCE_ID = "client_instance_id";
    public static final String CLIENT_ID = "client_id";
    public static final String CLIENT_SOFTWARE_NAME = "client_software_name";
    public static final String CLIENT_SOFTWARE_VERSION = "client_software_version";
    public static final String CLIENT_SOURCE_ADDRESS = "client_source_address";
    public static final String CLIENT_SOURCE_PORT = "client_source_port";

    /// The prefix that selects all metrics.
    public static final String ALL_METRICS = "*";

    private static final Set<String> ATTRIBUTES =
            Set.of(
                    CLIENT_INSTANCE_ID,
                    CLIENT_ID,
                    CLIENT_SOFTWARE_NAME,
                    CLIENT_SOFTWARE_VERSION,
                    CLIENT_SOURCE_ADDRESS,
                    CLIENT_SOURCE_PORT);

    /// Parses a subscription that a controller has accepted. An invalid value stored by another
    /// release falls back to the default, and a condition that cannot be parsed matches no client.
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
        return text == null || setting.tryParse(text) == null
                ? setting.defaultValue()
                : setting.parse(text);
    }

    /// One `attribute=pattern` entry of `match`.
    public record Condition(String attribute, Pattern pattern) {
        /// @return null if `pair` is not a valid condition
        public static @Nullable Condition of(String pair) {
            String[] parts = pair.split("=", 2);
            if (parts.length != 2 || !ATTRIBUTES.contains(parts[0].trim())) {
                return null;
            }
            try {
                return new Condition(parts[0].trim(), BoundedRegexMatcher.compile(parts[1].trim()));
            } catch (PatternSyntaxException _) {
                return null;
            }
        }
    }
}
