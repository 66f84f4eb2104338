package dev.odradek.broker.security.quota;

import static dev.odradek.broker.security.quota.TestQuotas.ANY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestQuotas.Charge;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.fixture.MetricReader;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.controller.spi.MutationQuota;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.message.ShareFetchRequest;
import dev.odradek.wire.message.ShareFetchResponse;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntSupplier;
import org.apache.kafka.common.utils.internals.Sanitizer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests quotas in virtual time, with clients that send requests as fast as throttling allows.
class ClientQuotasTest {
    private static final int QUOTA = 1_000_000;
    private static final int BATCH_BYTES = 16_000;
    private static final int TEST_MS = 30_000;
    private static final int ROUND_TRIP_MS = 2;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TaskQueue clients = tasks.queue("clients", 1000);
    private final ClientQuotas quotas =
            new ClientQuotas(
                    clock,
                    BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of())),
                    Authorization.NONE,
                    null,
                    10_000);
    private final TestQuotas set = new TestQuotas(quotas::onImage);
    private final TestConnection broker = new TestConnection(tasks, ListenerRole.BROKER);
    private long bytes;

    private RequestContext from(String clientId) {
        return new RequestContext((short) 12, 1, clientId, 0, broker.state());
    }

    private Charge begin(String clientId, Message request, int sizeBytes) {
        return quotas.begin(from(clientId), request, sizeBytes);
    }

    private int produce(String clientId, int sizeBytes) {
        return begin(clientId, new ProduceRequest(), sizeBytes).completed(new ProduceResponse());
    }

    /// Produces indefinitely, honoring the throttle time of each response.
    private void produceContinuously(String clientId) {
        bytes += BATCH_BYTES;
        clients.schedule(
                ROUND_TRIP_MS + produce(clientId, BATCH_BYTES),
                () -> produceContinuously(clientId));
    }

    /// A consumer of a backlog, with its own connection.
    private final class Consumer {
        private final RequestContext context =
                new RequestContext(
                        (short) 12,
                        1,
                        "app",
                        0,
                        new TestConnection(tasks, ListenerRole.BROKER).state());
        private final int batchBytes;
        private int batches;

        Consumer(int batchBytes) {
            this.batchBytes = batchBytes;
        }

        /// Begins a fetch. The result completes it, and returns its throttle time.
        IntSupplier beginFetch() {
            var request = new FetchRequest().maxBytes(50_000_000);
            Charge charge = quotas.begin(context, request, 100);
            boolean isDenied = charge.fetchAdmission().isDenied();
            return () -> {
                int found =
                        isDenied ? 0 : Math.max(1, request.maxBytes() / batchBytes) * batchBytes;
                int sent = charge.fetchAdmission().tryCharge(found) ? found : 0;
                bytes += sent;
                batches += sent / batchBytes;
                return charge.completed(fetched(sent));
            };
        }

        int fetch() {
            return beginFetch().getAsInt();
        }

        void fetchContinuously(int roundTripMs) {
            clients.schedule(roundTripMs + fetch(), () -> fetchContinuously(roundTripMs));
        }
    }

    private void shareFetchContinuously(String clientId) {
        var request = new ShareFetchRequest().maxBytes(50_000_000);
        Charge charge = begin(clientId, request, 100);
        int found = Math.max(1, request.maxBytes() / BATCH_BYTES) * BATCH_BYTES;
        bytes += found;
        var records = new BufferedRecords(Unpooled.wrappedBuffer(new byte[found]));
        var topic = new ShareFetchResponse.ShareFetchableTopicResponse();
        topic.partitions().add(new ShareFetchResponse.PartitionData().records(records));
        var response = new ShareFetchResponse().responses(List.of(topic));
        clients.schedule(
                ROUND_TRIP_MS + charge.completed(response), () -> shareFetchContinuously(clientId));
    }

    @Test
    void shareFetchIsLimitedByFetchQuota() {
        set.set(ANY, "app", QuotaKind.FETCH, QUOTA);

        shareFetchContinuously("app");

        assertRateWithinFivePercentOfQuota();
    }

    private static FetchResponse fetched(int sizeBytes) {
        var records = new BufferedRecords(Unpooled.wrappedBuffer(new byte[sizeBytes]));
        var topic = new FetchResponse.FetchableTopicResponse();
        topic.partitions().add(new FetchResponse.PartitionData().records(records));
        return new FetchResponse().responses(List.of(topic));
    }

    private void assertRateWithinFivePercentOfQuota() {
        tasks.runForMs(TEST_MS);
        double perSecond = bytes * 1000.0 / TEST_MS;
        assertThat(perSecond).isCloseTo(QUOTA, within(0.05 * QUOTA));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 10})
    void producersStayWithinSharedQuotaFromStart(int connections) {
        set.set(ANY, "app", QuotaKind.PRODUCE, QUOTA);
        for (int i = 0; i < connections; i++) {
            clients.execute(() -> produceContinuously("app"));
        }
        assertRateWithinFivePercentOfQuota();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 10})
    void consumersStayWithinSharedQuotaFromStart(int connections) {
        set.set(ANY, "app", QuotaKind.FETCH, QUOTA);
        for (int i = 0; i < connections; i++) {
            clients.execute(() -> new Consumer(BATCH_BYTES).fetchContinuously(ROUND_TRIP_MS));
        }
        assertRateWithinFivePercentOfQuota();
    }

    @Test
    void deliversBatchLargerThanQuota() {
        set.set(ANY, "app", QuotaKind.FETCH, QUOTA);
        clients.execute(() -> new Consumer(QUOTA).fetchContinuously(ROUND_TRIP_MS));
        tasks.runForMs(TEST_MS);

        assertThat(bytes).isBetween(30L * QUOTA, 32L * QUOTA);
    }

    @Test
    void shortLivedConsumersStayWithinQuotaAndLeaveLittleDebt() {
        set.set(ANY, "app", QuotaKind.FETCH, 1_000);
        for (int i = 0; i < 100; i++) {
            assertThat(new Consumer(5_000).fetch()).isBetween(3_000, 4_000);
        }
        assertThat(bytes).isEqualTo(5_000);

        tasks.runForMs(5_000);
        assertThat(new Consumer(5_000).fetch()).isEqualTo(4_000);
        assertThat(bytes).isEqualTo(10_000);
    }

    @Test
    void waitingFetchesStayWithinQuotaWhileOtherQuotasChange() {
        set.set(ANY, "app", QuotaKind.FETCH, 1_000);
        var waiting = new ArrayList<IntSupplier>();
        for (int i = 1; i <= 100; i++) {
            waiting.add(new Consumer(5_000).beginFetch());
            set.set(ANY, "other", QuotaKind.FETCH, i);
        }

        assertThat(waiting).allMatch(fetch -> fetch.getAsInt() > 0);
        assertThat(bytes).isEqualTo(5_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 5_000, 60_000})
    void distantConsumerIsNotStarvedByManyNearOnes(int batchBytes) {
        set.set(ANY, "app", QuotaKind.FETCH, 1_000);
        for (int i = 0; i < 19; i++) {
            new Consumer(batchBytes).fetchContinuously(ROUND_TRIP_MS);
        }
        var distant = new Consumer(batchBytes);
        distant.fetchContinuously(200);

        tasks.runForMs(200L * batchBytes);

        assertThat(bytes / batchBytes).isBetween(200L, 204L);
        assertThat(distant.batches).as("a fair share is 10").isGreaterThanOrEqualTo(6);
    }

    @Test
    void raisedQuotaReleasesConsumerOfHugeBatch() {
        set.set(ANY, "app", QuotaKind.FETCH, 1);
        var consumer = new Consumer(BATCH_BYTES);
        consumer.fetchContinuously(ROUND_TRIP_MS);
        tasks.runForMs(60_000);
        assertThat(consumer.batches).isOne();

        set.set(ANY, "app", QuotaKind.FETCH, QUOTA);
        tasks.runForMs(10_000);
        assertThat(consumer.batches).isGreaterThan(1);
    }

    @Test
    void loweredQuotaKeepsUsageForAtMostElevenWindows() {
        set.set(ANY, "app", QuotaKind.PRODUCE, QUOTA);
        assertThat(produce("app", QUOTA)).isZero();

        set.set(ANY, "app", QuotaKind.PRODUCE, 0.5 * QUOTA);
        assertThat(produce("app", QUOTA)).isEqualTo(3_000);
        set.set(ANY, "app", QuotaKind.PRODUCE, 100);
        assertThat(produce("app", 100)).isEqualTo(12_000);
    }

    @Test
    void forgetsDebtOfProducersThatExited() {
        set.set(ANY, "app", QuotaKind.PRODUCE, QUOTA);
        produce("app", 500 * QUOTA);
        tasks.runForMs(11_001);

        assertThat(produce("app", 2 * QUOTA)).isEqualTo(1_000);
    }

    @Test
    void throttledThroughputIsSteady() {
        set.set(ANY, "app", QuotaKind.PRODUCE, QUOTA);
        clients.execute(() -> produceContinuously("app"));
        tasks.runForMs(2_000);
        for (int second = 0; second < 30; second++) {
            long before = bytes;
            tasks.runForMs(1_000);
            assertThat((double) bytes - before).isCloseTo(QUOTA, within(0.05 * QUOTA));
        }
    }

    @Test
    void reportsUsageAndThrottleTime() {
        set.set(ANY, "app", QuotaKind.PRODUCE, QUOTA);
        clients.execute(() -> produceContinuously("app"));
        tasks.runForMs(TEST_MS);
        produce("app", 5 * QUOTA);

        assertThat(quotas.usage().all())
                .hasSize(1)
                .hasEntrySatisfying(
                        new SharedQuota.Key(QuotaKind.PRODUCE, "", "app"),
                        use -> {
                            assertThat(use.perSecond()).isCloseTo(QUOTA, within(0.2 * QUOTA));
                            assertThat(use.throttleTimeMs(clock.nanoTime()))
                                    .isBetween(4_900L, 5_100L);
                        });
    }

    @Test
    void defaultQuotaAppliesToEachClientSeparately() {
        set.set(ANY, null, QuotaKind.PRODUCE, QUOTA);
        assertThat(produce("one", 11 * QUOTA)).isEqualTo(10_000);
        assertThat(produce("two", 2 * QUOTA)).isEqualTo(1_000);
        assertThat(produce("one", QUOTA)).isEqualTo(11_000);
    }

    @Test
    void quotaChangeAndRemovalApplyImmediately() {
        set.set(ANY, "app", QuotaKind.PRODUCE, QUOTA);
        assertThat(produce("app", 101 * QUOTA)).isEqualTo(100_000);

        set.set(ANY, "other", QuotaKind.PRODUCE, QUOTA);
        assertThat(produce("app", QUOTA)).isEqualTo(101_000);
        set.set(ANY, "app", QuotaKind.PRODUCE, 10 * QUOTA);
        assertThat(produce("app", 20 * QUOTA)).isEqualTo(11_200);
        set.remove(ANY, "app", QuotaKind.PRODUCE);
        assertThat(begin("app", new ProduceRequest(), 1)).isSameAs(Charge.NONE);
    }

    @Test
    void requestWithoutResponseIsThrottledForBytesButNotRequestTime() {
        set.set(ANY, "app", QuotaKind.REQUEST, 1);
        assertThat(work("app", 10_000, null)).isZero();

        set.set(ANY, "app", QuotaKind.PRODUCE, QUOTA);
        assertThat(begin("app", new ProduceRequest(), 3 * QUOTA).completed(null)).isEqualTo(2_000);
    }

    private int work(String clientId, long handlerMs, @Nullable Message response) {
        Charge charge = begin(clientId, new MetadataRequest(), 100);
        tasks.runForMs(handlerMs);
        charge.handled();
        tasks.runForMs(500);
        return charge.completed(response);
    }

    /// As in Kafka, usage is measured over eleven one-second windows, and the throttle time is at
    /// most one window.
    @Test
    void requestQuotaCountsHandlerTimeAndCapsThrottleTime() {
        set.set("ANONYMOUS", ANY, QuotaKind.REQUEST, 10);
        assertThat(work("app", 1_100, new MetadataResponse())).isZero();
        assertThat(work("another", 300, new MetadataResponse())).isEqualTo(1_000);
        tasks.runForMs(1_000);
        assertThat(work("app", 50, new MetadataResponse())).isZero();
    }

    /// With eleven windows, the same time is within the quota.
    @Test
    void requestQuotaIsMeasuredOverConfiguredWindows() {
        var config =
                BrokerConfig.of(
                        QuickStart.properties(Path.of("data"), List.of("quota.window.num=2")));
        var strict = new ClientQuotas(clock, config, Authorization.NONE, null, 10_000);
        new TestQuotas(strict::onImage).set(ANY, "app", QuotaKind.REQUEST, 10);

        Charge charge = strict.begin(from("app"), new MetadataRequest(), 100);
        tasks.runForMs(500);
        charge.handled();

        assertThat(charge.completed(new MetadataResponse())).isEqualTo(1_000);
    }

    @Test
    void interNodeRequestsAreExempt() {
        set.set(ANY, null, QuotaKind.FETCH, 1);

        assertThat(begin("f", new FetchRequest().replicaId(2), 1)).isSameAs(Charge.NONE);
        assertThat(begin("f", new FetchRequest(), 1)).isNotSameAs(Charge.NONE);
    }

    @Test
    void evictsLimitersOfIdleClientIds() {
        set.set(ANY, null, QuotaKind.PRODUCE, QUOTA);
        for (int i = 0; i < 30_000; i++) {
            produce("client-" + i, 1_000);
            if (i % 1_000 == 0) {
                tasks.runForMs(10);
            }
        }
        assertThat(quotas.limiterCount()).isLessThan(12_000);
    }

    @Test
    void clientsStillShareAQuotaAfterIdleQuotasWereRemoved() {
        set.set(ANY, null, QuotaKind.FETCH, QUOTA);
        set.set("ANONYMOUS", ANY, QuotaKind.PRODUCE, QUOTA);
        for (int i = 0; i < 25_000; i++) {
            begin("flood-" + i, new FetchRequest(), 1);
            begin("cached", new ProduceRequest(), 1);
        }
        assertThat(quotas.limiterCount()).isLessThan(20_000);

        assertThat(produce("new", 2 * QUOTA)).isEqualTo(1_000);
        assertThat(produce("cached", QUOTA)).isEqualTo(2_000);
    }

    private MutationQuota mutations(int version, boolean isLocal) {
        return quotas.of(
                new ControllerContext(
                        (short) version, new Principal("User", "admin"), "app", true, isLocal),
                6);
    }

    /// The quota allows a burst of 11 seconds' worth of mutations, like Kafka's token bucket.
    @Test
    void rejectsNewClientsThatExceedMutationQuota() {
        set.set("admin", ANY, QuotaKind.MUTATION, 2);
        MutationQuota first = mutations(6, false);
        assertThat(first.take(22).isFailure()).isFalse();
        assertThat(first.take(10).isFailure()).isFalse();
        assertThat(first.throttleTimeMs()).isZero();
        assertThat(first.take(1).code()).isEqualTo(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
        assertThat(first.throttleTimeMs()).isEqualTo(5_000);

        assertThat(mutations(7, true).take(1).isFailure()).isFalse();
        tasks.runForMs(5_000);
        assertThat(mutations(7, false).take(1).isFailure()).isFalse();
    }

    @Test
    void throttlesOldClientsInsteadOfRejectingThem() {
        set.set("admin", ANY, QuotaKind.MUTATION, 2);
        MutationQuota quota = mutations(5, false);
        assertThat(quota.take(22).isFailure()).isFalse();
        assertThat(quota.throttleTimeMs()).isZero();
        assertThat(quota.take(10).isFailure()).isFalse();
        assertThat(quota.throttleTimeMs()).isEqualTo(5_000);
        assertThat(quota.take(2).isFailure()).isFalse();
        assertThat(quota.throttleTimeMs()).isEqualTo(6_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"alice", "CN=app,O=Shop Inc", "a+b*c@EXAMPLE.COM", "m\u00fcller/host_1~%"})
    void mbeanNamesSanitizeUsersAndClientIdsLikeKafka(String user) {
        String clientId = "app:1*";
        broker.state().principal(new Principal("User", user));
        set.set(user, clientId, QuotaKind.PRODUCE, QUOTA);
        produce(clientId, BATCH_BYTES);
        var metrics = new Metrics();
        QuotaGauges.add(metrics, quotas, clock);
        var reader = new MetricReader(metrics);

        String bean =
                "kafka.server:type=Produce,user="
                        + Sanitizer.jmxSanitize(Sanitizer.sanitize(user))
                        + ",client-id="
                        + Sanitizer.jmxSanitize(clientId);
        assertThat(reader.names("kafka.server:type=Produce,*")).containsExactly(bean);
        assertThat(reader.read(bean, "byte-rate")).isNotNull();
    }
}
