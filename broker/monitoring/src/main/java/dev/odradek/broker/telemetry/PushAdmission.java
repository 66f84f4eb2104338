package dev.odradek.broker.telemetry;

import dev.odradek.broker.config.ClientMetricsConfig;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The broker's decision on a push, made before its metrics are decoded.
///
/// @param error NONE if the push is accepted
/// @param client the sender; null if it has no instance ID, which is an error
/// @param intervalMs the client's push interval
/// @param prefixes the metric name prefixes that subscriptions request from the client; `*` for all
public record PushAdmission(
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
