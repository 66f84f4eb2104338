package dev.odradek.broker.telemetry;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.metadata.ConfigRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.telemetry.internals.ClientTelemetryUtils;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Gauge;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Sum;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;
import org.jspecify.annotations.Nullable;

/// Test support for client telemetry: client connections in virtual time, subscriptions, and
/// metrics encoded as Kafka's clients encode them.
final class TestPushes {
    final SimClock clock = new SimClock();
    final SimTasks tasks = new SimTasks(clock, new Random(1));
    private ClusterImage image = ClusterImage.EMPTY;

    ConnectionState connection(String id) {
        return new ConnectionState(
                id,
                "PLAINTEXT",
                ListenerRole.BROKER,
                InetAddress.getLoopbackAddress(),
                tasks.queue("loop", 10));
    }

    static RequestContext request(ConnectionState connection, String clientId) {
        return new RequestContext((short) 0, 1, clientId, 0, connection);
    }

    /// Replaces all settings of a subscription. An empty map deletes the subscription.
    void subscribe(ClientMetrics metrics, String name, Map<String, String> settings) {
        var delta = new ImageDelta(image);
        var resource = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name);
        image.configs().of(resource).keySet().forEach(gone -> delta.replay(set(name, gone, null)));
        settings.forEach((key, value) -> delta.replay(set(name, key, value)));
        image = delta.apply(new Provenance(1, 1, 1));
        metrics.onImage(delta, image);
    }

    private static VersionedRecord set(String name, String key, @Nullable String value) {
        return VersionedRecord.of(
                new ConfigRecord()
                        .resourceType(ConfigResource.Type.CLIENT_METRICS.code())
                        .resourceName(name)
                        .name(key)
                        .value(value),
                0);
    }

    static MetricsData metrics(Metric... metrics) {
        return MetricsData.newBuilder()
                .addResourceMetrics(
                        ResourceMetrics.newBuilder()
                                .setResource(
                                        Resource.newBuilder().addAttributes(text("group_id", "g")))
                                .addScopeMetrics(
                                        ScopeMetrics.newBuilder().addAllMetrics(List.of(metrics))))
                .build();
    }

    static Metric gauge(String name, double value) {
        return Metric.newBuilder()
                .setName(name)
                .setDescription("what it is")
                .setGauge(Gauge.newBuilder().addDataPoints(point(value)))
                .build();
    }

    static Metric deltaSum(String name, double value) {
        return Metric.newBuilder()
                .setName(name)
                .setSum(
                        Sum.newBuilder()
                                .setIsMonotonic(true)
                                .setAggregationTemporality(
                                        AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA)
                                .addDataPoints(point(value)))
                .build();
    }

    private static NumberDataPoint point(double value) {
        return NumberDataPoint.newBuilder()
                .setTimeUnixNano(7)
                .setAsDouble(value)
                .addAttributes(text("topic", "t"))
                .build();
    }

    static KeyValue text(String key, String value) {
        return KeyValue.newBuilder()
                .setKey(key)
                .setValue(AnyValue.newBuilder().setStringValue(value))
                .build();
    }

    static byte[] compressed(MetricsData metrics, CompressionType type) {
        try {
            ByteBuffer bytes = ClientTelemetryUtils.compress(metrics, type);
            byte[] copy = new byte[bytes.remaining()];
            bytes.get(copy);
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
