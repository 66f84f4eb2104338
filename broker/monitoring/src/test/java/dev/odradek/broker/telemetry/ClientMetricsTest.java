package dev.odradek.broker.telemetry;

import static dev.odradek.broker.telemetry.TestPushes.compressed;
import static dev.odradek.broker.telemetry.TestPushes.deltaSum;
import static dev.odradek.broker.telemetry.TestPushes.gauge;
import static dev.odradek.broker.telemetry.TestPushes.metrics;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ClientSoftware;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.GetTelemetrySubscriptionsRequest;
import dev.odradek.wire.message.GetTelemetrySubscriptionsResponse;
import dev.odradek.wire.message.PushTelemetryRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests behavior that [ClientMetricsAgreeWithKafkaTest] does not cover.
class ClientMetricsTest {
    private static final int BYTES_MAX = 100_000;
    private static final int INTERVAL_MS = 30_000;

    private final TestPushes fixture = new TestPushes();
    private final ConnectionState connection = fixture.connection("h:1-h:2-loop-0");
    private final RequestContext context = TestPushes.request(connection, "app");
    private ClientMetrics clients = of(1 << 20, null);

    private ClientMetrics of(long valueBytes, @Nullable ReceiverPlugins receivers) {
        var created =
                new ClientMetrics(
                        fixture.clock, new Random(1), BYTES_MAX, valueBytes, () -> receivers);
        fixture.subscribe(created, "all", Map.of());
        fixture.subscribe(
                created,
                "all",
                Map.of("metrics", "*", "interval.ms", Integer.toString(INTERVAL_MS)));
        return created;
    }

    private GetTelemetrySubscriptionsResponse getSubscriptions(RequestContext from, Uuid id) {
        return clients.getSubscriptions(
                from, new GetTelemetrySubscriptionsRequest().clientInstanceId(id));
    }

    /// Pushes metrics the way the request handler does.
    private ErrorCode push(
            GetTelemetrySubscriptionsResponse subscription, CompressionType codec, byte[] metrics) {
        var request =
                new PushTelemetryRequest()
                        .clientInstanceId(subscription.clientInstanceId())
                        .subscriptionId(subscription.subscriptionId())
                        .compressionType(codec.id)
                        .metrics(metrics);
        PushAdmission admission = clients.admit(context, request);
        return admission.error() == ErrorCode.NONE
                ? clients.export(context, request, admission)
                : admission.error();
    }

    private ErrorCode push(GetTelemetrySubscriptionsResponse subscription, MetricsData metrics) {
        return push(subscription, CompressionType.NONE, metrics.toByteArray());
    }

    private List<ClientMetric> values() {
        List<ClientMetric> values = new ArrayList<>();
        clients.forEach(values::add);
        return values;
    }

    @Test
    void assignsUniqueInstanceIdToNewClient() {
        connection.software(new ClientSoftware("apache-kafka-java", "4.3.1"));
        var first = getSubscriptions(context, Uuid.ZERO);
        var second = getSubscriptions(context, Uuid.ZERO);

        assertThat(first.clientInstanceId()).isNotIn(Uuid.ZERO, second.clientInstanceId());
        assertThat(first.requestedMetrics()).containsExactly("*");
        assertThat(clients.instanceCount()).isEqualTo(2);
    }

    @Test
    void accumulatesDeltaSumsAndReplacesGauges() {
        var subscription = getSubscriptions(context, Uuid.ZERO);
        for (int i = 1; i <= 3; i++) {
            assertThat(push(subscription, metrics(deltaSum("total", i), gauge("now", i))))
                    .isEqualTo(ErrorCode.NONE);
            fixture.tasks.runForMs(INTERVAL_MS);
        }

        var attributes = Map.of("group_id", "g", "topic", "t");
        var client =
                new PushingClient(
                        subscription.clientInstanceId(),
                        "app",
                        new ClientSoftware("unknown", "unknown"),
                        "127.0.0.1",
                        2);
        assertThat(values())
                .containsExactlyInAnyOrder(
                        new ClientMetric(client, "total", attributes, true, 6),
                        new ClientMetric(client, "now", attributes, false, 3));
        assertThat(clients.counts())
                .containsExactly(
                        new ClientMetrics.Counts(subscription.clientInstanceId(), 0, 3, 0, 0, 0));
    }

    @Test
    void expiresMetricsThatAreNoLongerPushed() {
        var subscription = getSubscriptions(context, Uuid.ZERO);
        assertThat(push(subscription, metrics(gauge("once", 1), gauge("often", 1))))
                .isEqualTo(ErrorCode.NONE);
        for (int i = 0; i < 4; i++) {
            fixture.tasks.runForMs(INTERVAL_MS);
            assertThat(push(subscription, metrics(gauge("often", 1)))).isEqualTo(ErrorCode.NONE);
        }
        assertThat(values()).extracting(ClientMetric::name).containsExactly("often");

        fixture.tasks.runForMs(3 * INTERVAL_MS);
        assertThat(values()).isEmpty();
        assertThat(clients.instanceCount()).isZero();
    }

    @Test
    void removesInstanceOnDisconnectAndValuesOneMinuteLater() {
        assertThat(push(getSubscriptions(context, Uuid.ZERO), metrics(gauge("last", 1))))
                .isEqualTo(ErrorCode.NONE);
        connection.closed();

        assertThat(clients.instanceCount()).isZero();
        assertThat(values()).hasSize(1);
        fixture.tasks.runForMs(60_000);
        assertThat(values()).isEmpty();
    }

    @Test
    void keepsInstanceThatReconnected() {
        var subscription = getSubscriptions(context, Uuid.ZERO);
        ConnectionState second = fixture.connection("h:1-h:3-loop-1");
        fixture.tasks.runForMs(INTERVAL_MS);
        var again =
                getSubscriptions(
                        TestPushes.request(second, "app"), subscription.clientInstanceId());
        connection.closed();

        assertThat(again.subscriptionId()).isEqualTo(subscription.subscriptionId());
        assertThat(clients.instanceCount()).isEqualTo(1);
        second.closed();
        assertThat(clients.instanceCount()).isZero();
    }

    @Test
    void limitsNumberOfClientInstances() {
        var first = getSubscriptions(context, Uuid.ZERO);
        for (int i = 0; i < ClientInstances.INSTANCES_MAX; i++) {
            var _ = getSubscriptions(context, Uuid.ZERO);
        }

        assertThat(clients.instanceCount()).isEqualTo(ClientInstances.INSTANCES_MAX);
        assertThat(clients.counts())
                .extracting(ClientMetrics.Counts::clientInstanceId)
                .doesNotContain(first.clientInstanceId());
    }

    @Test
    void truncatesLongClientId() {
        var longId = TestPushes.request(connection, "x".repeat(30_000));

        assertThat(PushingClient.of(Uuid.ZERO, longId).clientId()).hasSize(1024);
    }

    @Test
    void catastrophicPatternMatchesNoClient() {
        fixture.subscribe(clients, "slow", Map.of("metrics", "a", "match", "client_id=(x+x+)+y"));
        fixture.subscribe(clients, "all", Map.of());

        assertThat(getSubscriptions(TestPushes.request(connection, "x".repeat(1_000)), Uuid.ZERO))
                .extracting(GetTelemetrySubscriptionsResponse::requestedMetrics)
                .isEqualTo(List.of());
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void decodesEveryCodecUpToSizeLimit(CompressionType codec) {
        MetricsData bomb = metrics(gauge("x".repeat(BYTES_MAX), 1));
        var subscription = getSubscriptions(context, Uuid.ZERO);

        assertThat(push(subscription, codec, compressed(metrics(gauge("some", 1)), codec)))
                .isEqualTo(ErrorCode.NONE);
        assertThat(values()).extracting(ClientMetric::name).containsExactly("some");
        fixture.tasks.runForMs(INTERVAL_MS);
        assertThat(push(subscription, codec, compressed(bomb, codec)))
                .isEqualTo(ErrorCode.TELEMETRY_TOO_LARGE);
    }

    @Test
    void rejectsInvalidPayloadUnlessPluginAcceptsIt() {
        byte[] bytes = {1, 2, 3};
        assertThat(push(getSubscriptions(context, Uuid.ZERO), CompressionType.NONE, bytes))
                .isEqualTo(ErrorCode.INVALID_RECORD);
        assertThat(clients.counts().getFirst().exportErrors()).isEqualTo(1);

        List<Push> seen = new ArrayList<>();
        clients = of(1 << 20, seen::add);
        assertThat(push(getSubscriptions(context, Uuid.ZERO), CompressionType.NONE, bytes))
                .isEqualTo(ErrorCode.NONE);
        assertThat(seen).extracting(Push::metrics).containsExactly(bytes);
        assertThat(seen).extracting(Push::intervalMs).containsExactly(INTERVAL_MS);
    }

    @Test
    void failureOfAPluginIsCountedButNotReturned() {
        clients = of(1 << 20, _ -> false);

        assertThat(push(getSubscriptions(context, Uuid.ZERO), metrics(gauge("some", 1))))
                .isEqualTo(ErrorCode.NONE);
        assertThat(values()).hasSize(1);
        assertThat(clients.counts().getFirst().exportErrors()).isOne();
    }

    @Test
    void onlyAnAdmittedLastPushEndsTheClient() {
        var subscription = getSubscriptions(context, Uuid.ZERO);
        var last =
                new PushTelemetryRequest()
                        .clientInstanceId(subscription.clientInstanceId())
                        .terminating(true);

        assertThat(clients.admit(context, last).error())
                .isEqualTo(ErrorCode.UNKNOWN_SUBSCRIPTION_ID);
        last.subscriptionId(subscription.subscriptionId());
        assertThat(clients.admit(context, last).error()).isEqualTo(ErrorCode.NONE);
        assertThat(clients.admit(context, last).error()).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    @Test
    void rejectsReservedInstanceId() {
        assertThat(getSubscriptions(context, new Uuid(0, 1)).errorCode())
                .isEqualTo(ErrorCode.INVALID_REQUEST.code());
    }

    @Test
    void patternMayContainEqualsSign() {
        fixture.subscribe(clients, "all", Map.of("metrics", "a", "match", "client_id=team=a.*"));

        assertThat(
                        getSubscriptions(TestPushes.request(connection, "team=app"), Uuid.ZERO)
                                .requestedMetrics())
                .containsExactly("a");
    }

    @Test
    void boundsValueMemoryAndKeepsNewestClients() {
        clients = of(40_000, null);
        List<Uuid> ids = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            var subscription = getSubscriptions(context, Uuid.ZERO);
            ids.add(subscription.clientInstanceId());
            assertThat(push(subscription, metrics(gauge("a", 1), gauge("b", 1))))
                    .isEqualTo(ErrorCode.NONE);
        }
        List<Uuid> kept =
                values().stream().map(each -> each.client().instanceId()).distinct().toList();
        assertThat(kept)
                .hasSizeBetween(10, 50)
                .isEqualTo(ids.subList(ids.size() - kept.size(), ids.size()));

        // A single client can use only a fraction of the memory.
        var greedy = new ArrayList<Metric>();
        for (int i = 0; i < 500; i++) {
            greedy.add(gauge("metric-" + i, 1));
        }
        var subscription = getSubscriptions(context, Uuid.ZERO);
        assertThat(push(subscription, metrics(greedy.toArray(Metric[]::new))))
                .isEqualTo(ErrorCode.NONE);
        assertThat(values())
                .filteredOn(
                        each -> each.client().instanceId().equals(subscription.clientInstanceId()))
                .hasSizeBetween(5, 25);
        assertThat(values()).hasSizeGreaterThan(25);
    }

    @Test
    void keepsOnlyMetricsThatASubscriptionRequests() {
        fixture.subscribe(clients, "all", Map.of("metrics", "producer.,consumer.lag"));

        ErrorCode error =
                push(
                        getSubscriptions(context, Uuid.ZERO),
                        metrics(
                                gauge("producer.rate", 1),
                                gauge("consumer.lag.max", 2),
                                gauge("consumer.rate", 3)));

        assertThat(error).isEqualTo(ErrorCode.NONE);
        assertThat(values())
                .extracting(ClientMetric::name)
                .containsExactlyInAnyOrder("producer.rate", "consumer.lag.max");
    }

    @Test
    void keepsNothingFromAClientThatNoSubscriptionMatches() {
        fixture.subscribe(clients, "all", Map.of("metrics", "*", "match", "client_id=other"));

        assertThat(push(getSubscriptions(context, Uuid.ZERO), metrics(gauge("unrequested", 1))))
                .isEqualTo(ErrorCode.NONE);

        assertThat(values()).isEmpty();
    }
}
