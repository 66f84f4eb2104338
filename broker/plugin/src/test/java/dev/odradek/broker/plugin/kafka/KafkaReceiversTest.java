package dev.odradek.broker.plugin.kafka;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.plugin.ReportedNode;
import dev.odradek.broker.plugin.ReporterPlugins;
import dev.odradek.broker.telemetry.Push;
import dev.odradek.broker.telemetry.ReceiverPlugins;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Uuid;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsContext;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.server.telemetry.ClientTelemetry;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporterProvider;
import org.apache.kafka.server.telemetry.ClientTelemetryPayload;
import org.apache.kafka.server.telemetry.ClientTelemetryReceiver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@SuppressWarnings("removal") // Kafka still supports the older interface.
class KafkaReceiversTest {
    private static final List<String> EVENTS = new ArrayList<>();

    private final KafkaAdapters adapters = new KafkaAdapters();
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));

    /// A reporter that records each call that it receives.
    public abstract static class RecordingBase implements MetricsReporter {
        void log(String what) {
            EVENTS.add(getClass().getSimpleName() + " " + what);
        }

        void log(ClientTelemetryPayload payload) {
            log(
                    payload.contentType()
                            + " "
                            + StandardCharsets.UTF_8.decode(payload.data())
                            + " of "
                            + payload.clientInstanceId()
                            + (payload.isTerminating() ? ", the last" : ""));
        }

        @Override
        public void configure(Map<String, ?> configs) {
            log("configured for " + configs.get("node.id"));
        }

        @Override
        public void contextChange(MetricsContext context) {
            log("context " + context.contextLabels().get("kafka.cluster.id"));
        }

        @Override
        public void init(List<KafkaMetric> metrics) {
            log("init");
        }

        @Override
        public void metricChange(KafkaMetric metric) {}

        @Override
        public void metricRemoval(KafkaMetric metric) {}

        @Override
        public void close() {
            log("closed");
        }
    }

    /// Implements both the interface that Kafka added in 4.2 and the older one.
    public static class Newer extends RecordingBase
            implements ClientTelemetryExporterProvider, ClientTelemetry, ClusterResourceListener {
        @Override
        public ClientTelemetryExporter clientTelemetryExporter() {
            return (context, payload) -> {
                log(payload);
                log(
                        "every "
                                + context.pushIntervalMs()
                                + " ms by "
                                + context.authorizableRequestContext().clientId());
            };
        }

        @Override
        public ClientTelemetryReceiver clientReceiver() {
            throw new AssertionError("The newer interface must take precedence");
        }

        @Override
        public void onUpdate(ClusterResource cluster) {
            log("cluster " + cluster.clusterId());
        }
    }

    public static class Older extends RecordingBase implements ClientTelemetry {
        @Override
        public ClientTelemetryReceiver clientReceiver() {
            return (request, payload) -> {
                log(payload);
                if (request.clientId().equals("bug")) {
                    throw new AssertionError("a bug");
                }
            };
        }
    }

    public static class WithoutTelemetry extends RecordingBase {}

    public static class FailsInInit extends Older {
        @Override
        public void init(List<KafkaMetric> metrics) {
            throw new IllegalStateException("no port");
        }
    }

    @AfterEach
    void closeAdapters() {
        adapters.close();
        EVENTS.clear();
    }

    private @Nullable ReceiverPlugins receivers(Class<?>... reporters) {
        Map<String, String> settings =
                new HashMap<>(QuickStart.properties(Path.of("data"), List.of()));
        settings.put(
                "metric.reporters",
                Stream.of(reporters).map(Class::getName).collect(Collectors.joining(",")));
        ReporterPlugins started =
                adapters.reporters(
                        new ReportedNode(
                                "c1", new Metrics(), clock, tasks.queue("timer", 1), tasks));
        started.start(BrokerConfig.of(settings));
        return started.receivers();
    }

    private Push push(String clientId) {
        var connection =
                new ConnectionState(
                        "h:1-h:2-loop-0",
                        "PLAINTEXT",
                        ListenerRole.BROKER,
                        InetAddress.getLoopbackAddress(),
                        tasks.queue("loop", 1));
        return new Push(
                new RequestContext((short) 0, 1, clientId, 0, connection),
                new Uuid(0, 1),
                true,
                700,
                "metrics".getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void startsAndCallsReportersInKafkaOrder() {
        ReceiverPlugins receivers = requireNonNull(receivers(Newer.class, Older.class));
        assertThat(EVENTS)
                .containsExactly(
                        "Newer configured for 1",
                        "Newer context c1",
                        "Newer init",
                        "Newer cluster c1",
                        "Older configured for 1",
                        "Older context c1",
                        "Older init");

        EVENTS.clear();
        assertThat(receivers.export(push("app"))).isTrue();
        String what = " OTLP metrics of AAAAAAAAAAAAAAAAAAAAAQ, the last";
        assertThat(EVENTS)
                .containsExactly("Older" + what, "Newer" + what, "Newer every 700 ms by app");

        EVENTS.clear();
        adapters.close();
        assertThat(EVENTS).containsExactlyInAnyOrder("Newer closed", "Older closed");
    }

    @Test
    void failingReceiverDoesNotKeepPushFromOthers() {
        ReceiverPlugins receivers = requireNonNull(receivers(Newer.class, Older.class));
        EVENTS.clear();

        assertThat(receivers.export(push("bug"))).isFalse();
        assertThat(EVENTS).contains("Newer every 700 ms by bug");
    }

    @Test
    void noReceiversWhenNoReporterAcceptsTelemetry() {
        assertThat(receivers(WithoutTelemetry.class)).isNull();
    }

    @Test
    void refusesToStartIfReporterInitFails() {
        assertThatThrownBy(() -> receivers(FailsInInit.class))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("metric.reporters")
                .hasMessageContaining("cannot be started")
                .hasMessageContaining("no port");
    }
}
