package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.security.acl.Client;
import dev.odradek.broker.telemetry.Push;
import dev.odradek.broker.telemetry.ReceiverPlugins;
import dev.odradek.wire.ApiKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.telemetry.ClientTelemetryContext;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporterProvider;
import org.apache.kafka.server.telemetry.ClientTelemetryPayload;
import org.jspecify.annotations.Nullable;

/// Passes client metrics (KIP-714) to the metrics reporters that receive them. Reporters that
/// implement the older `ClientTelemetry` interface are called before those that implement
/// `ClientTelemetryExporterProvider`. Source: Kafka 4.3.1 ClientTelemetryExporterPlugin.
final class KafkaReceivers implements ReceiverPlugins {
    private final BrokerConfig config;
    private final List<Receiver> receivers;

    private record Receiver(Plugin<MetricsReporter> plugin, ClientTelemetryExporter exporter) {}

    private KafkaReceivers(BrokerConfig config, List<Receiver> receivers) {
        this.config = config;
        this.receivers = receivers;
    }

    /// @param reporters the started reporters
    /// @return null if none of them receives client metrics
    static @Nullable KafkaReceivers of(Collection<Reporter> reporters, BrokerConfig config) {
        List<Receiver> older = new ArrayList<>();
        List<Receiver> newer = new ArrayList<>();
        for (Reporter each : reporters) {
            ClientTelemetryExporter exporter = each.exporter();
            if (exporter != null) {
                boolean isNewer = each.plugin().is(ClientTelemetryExporterProvider.class);
                (isNewer ? newer : older).add(new Receiver(each.plugin(), exporter));
            }
        }
        older.addAll(newer);
        return older.isEmpty() ? null : new KafkaReceivers(config, List.copyOf(older));
    }

    @Override
    public boolean export(Push push) {
        var context =
                new Context(
                        push.intervalMs(),
                        AuthorizerRequestContext.of(
                                Client.of(push.request(), ApiKey.PUSH_TELEMETRY), config));
        var payload = new Payload(push);
        boolean succeeded = true;
        for (Receiver each : receivers) {
            try {
                var _ =
                        each.plugin()
                                .call(_ -> {
                                    each.exporter().exportMetrics(context, payload);
                                    return true;
                                });
            } catch (RuntimeException | Error e) {
                each.plugin()
                        .logFailure(
                                "the export of client metrics", "the plug-in misses this push", e);
                succeeded = false;
            }
        }
        return succeeded;
    }

    private record Context(
            int pushIntervalMs, AuthorizableRequestContext authorizableRequestContext)
            implements ClientTelemetryContext {}

    private record Payload(Push push) implements ClientTelemetryPayload {
        @Override
        public Uuid clientInstanceId() {
            return KafkaUuids.toKafka(push.clientInstanceId());
        }

        @Override
        public boolean isTerminating() {
            return push.terminating();
        }

        @Override
        public String contentType() {
            return "OTLP";
        }

        /// Returns a new buffer on each call, so that callers do not share a position.
        @Override
        public ByteBuffer data() {
            return ByteBuffer.wrap(push.metrics());
        }
    }
}
