package dev.odradek.broker.telemetry;

import dev.odradek.broker.config.ClientMetricsConfig;
import dev.odradek.broker.config.table.ClientMetricsSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.codec.Uuid;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;

/// An immutable snapshot of all client metrics subscriptions. Each change creates a new instance,
/// which is not equal to any earlier one.
final class Subscriptions {
    static final Subscriptions NONE = new Subscriptions(List.of());

    private final List<ClientMetricsConfig> all;

    private Subscriptions(List<ClientMetricsConfig> all) {
        this.all = all;
    }

    static Subscriptions of(ClusterImage image) {
        return new Subscriptions(
                image.configs().byResource().entrySet().stream()
                        .filter(each -> each.getKey().type() == ConfigResource.Type.CLIENT_METRICS)
                        .map(each -> ClientMetricsConfig.of(each.getValue()))
                        .toList());
    }

    /// The effective subscription of one client.
    ///
    /// @param id changes with the subscription's content; the same on every broker
    /// @param metrics the metric name prefixes; empty for none
    record Effective(int id, List<String> metrics, int intervalMs) {}

    /// Merges all subscriptions that match a client.
    ///
    /// Source: Kafka 4.3.1 ClientMetricsManager.createClientInstance, computeSubscriptionId.
    Effective of(PushingClient client) {
        // The ID depends on HashSet iteration order, and must match Kafka's so that a client can
        // switch to a Kafka broker.
        Set<String> metrics = new HashSet<>();
        int intervalMs = ClientMetricsSettings.INTERVAL_MS.defaultValue();
        for (ClientMetricsConfig each : all) {
            if (client.matches(each.match())) {
                metrics.addAll(each.metrics());
                intervalMs = Math.min(intervalMs, each.intervalMs());
            }
        }
        if (metrics.contains(ClientMetricsConfig.ALL_METRICS)) {
            metrics = Set.of(ClientMetricsConfig.ALL_METRICS);
        }
        return new Effective(
                id(metrics, intervalMs, client.instanceId()), List.copyOf(metrics), intervalMs);
    }

    private static int id(Set<String> metrics, int intervalMs, Uuid instanceId) {
        var crc = new CRC32C();
        crc.update((metrics.toString() + intervalMs).getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue() ^ instanceId.hashCode();
    }
}
