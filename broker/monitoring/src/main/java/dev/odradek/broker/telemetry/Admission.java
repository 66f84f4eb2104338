package dev.odradek.broker.telemetry;

import dev.odradek.broker.config.ClientMetricsConfig;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a broker says to a push before it looks at the metrics.
///
/// @param error NONE where they may be taken
/// @param client who pushes; null for one without an id, which is an error
/// @param intervalMs how often the client is asked to push
/// @param prefixes of the metric names that subscriptions request from the client; `*` for all
public record Admission(
        ErrorCode error, @Nullable PushingClient client, int intervalMs, List<String> prefixes) {

    /// Whether a subscription requests this metric from the client.
    boolean isRequested(String metric) {
        for (String prefix : prefixes) {
            if (prefix.equals(ClientMetricsConfig.ALL_METRICS) || metric.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
