package dev.odradek.broker.tier.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ScriptedAdmission.State;
import dev.odradek.broker.fixture.MetricReader;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.tier.read.TestConsumer.Result;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.IndexType;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteStorageMetrics;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks when fetches of remote records complete, and what they return.
class RemoteFetchTest extends TieredBrokerFixture {
    private static final String TOPIC_METRICS =
            "kafka.server:type=BrokerTopicMetrics,topic=orders,name=";
    private static final String PURGATORY =
            "kafka.server:type=DelayedOperationPurgatory,name=NumDelayedOperations,delayedOperation=RemoteFetch";
    private static final String EXPIRATIONS =
            "kafka.server:type=DelayedRemoteFetchMetrics,name=ExpiresPerSec";

    @Test
    void readsAcrossSegmentsIntoTheLocalLog() {
        broker.tiered(0, segment(0, 100, 1_000), segment(100, 3_000, 1_000), segment(3_100, 1, 1));
        broker.append(0);
        TestConsumer consumer = broker.consumer().seek(0, 0);

        consumer.readTo(3_102);

        assertThat(consumer.received(0)).isEqualTo(range(0, 3_102));
        assertThat(broker.indexRequests(IndexType.OFFSET)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500, 30_000})
    void arrivalCompletesTheFetchWhateverItsMaximumWait(int waitMs) {
        broker.tiered(0, segment(0, 10, 100));
        TestConsumer consumer = broker.consumer().seek(0, 4);
        consumer.settings.maxWaitMs(waitMs).minBytes(waitMs == 0 ? 0 : MIB);

        Result result = consumer.fetch();

        assertThat(result.of(0).offsets()).isEqualTo(range(4, 10));
        assertThat(result.tookMs()).isEqualTo(60);
    }

    @Test
    void fetchesOfTheSameOffsetShareOneDownload() {
        broker.tiered(0, segment(0, 10, 100));
        var results = new ArrayList<Result>();

        for (int i = 0; i < 20; i++) {
            broker.consumer().seek(0, 0).send(results::add);
        }
        broker.tasks.runForMs(100);

        assertThat(results).hasSize(20).allMatch(each -> each.of(0).offsets().size() == 10);
        assertThat(broker.downloads()).hasSize(1);
    }

    /// Aiven issue 404
    @Test
    void consumerAdvancesWhenTheStoreIsSlowerThanTheWait() {
        broker.latencyMs = () -> 8_000;
        broker.tiered(0, segment(0, 10, 100), segment(10, 10, 100));
        TestConsumer consumer = broker.consumer().seek(0, 0);

        Result first = consumer.fetch();
        consumer.readTo(20);

        assertThat(first.tookMs()).isEqualTo(500);
        assertThat(first.of(0).error()).isEqualTo(ErrorCode.NONE);
        assertThat(broker.downloads()).hasSize(2);
    }

    @Test
    void consumerAdvancesWhenTheStoreIsSlowerThanTheStallTimeout() {
        broker.latencyMs = () -> ReadStream.STALL_INITIAL_MS + 10_000;
        broker.tiered(0, segment(0, 10, 100));

        broker.consumer().seek(0, 0).readTo(10);
    }

    @Test
    void downloadThatHangsIsRepeated() {
        broker.latencyMs = () -> 200_000;
        broker.tiered(0, segment(0, 10, 100));
        TestConsumer consumer = broker.consumer().seek(0, 0);
        consumer.fetch();
        broker.latencyMs = () -> 30;

        consumer.readTo(10);

        assertThat(broker.clock.monotonicMs()).isLessThan(ReadStream.STALL_INITIAL_MS + 5_000);
    }

    @Test
    void localRecordsDoNotWaitForRemoteOnesAndDoNotStarveThem() {
        broker.tiered(0, segment(0, 10, 100));
        broker.local(1);
        TestConsumer consumer = broker.consumer().seek(1, 0).seek(0, 0);
        consumer.settings.maxBytes(1);

        for (int i = 0; i < 50; i++) {
            broker.append(1);
            assertThat(consumer.fetch().tookMs()).isZero();
            broker.tasks.runForMs(10);
        }

        assertThat(consumer.received(0)).isEqualTo(range(0, 10));
    }

    @Test
    void appendCompletesAFetchThatWaitsForTheStore() {
        broker.latencyMs = () -> 5_000;
        broker.tiered(0, segment(0, 10, 100));
        broker.local(1);
        var results = new ArrayList<Result>();
        broker.consumer().seek(0, 0).seek(1, 0).send(results::add);
        broker.tasks.runForMs(100);
        assertThat(broker.metrics().value(PURGATORY)).isEqualTo(1);

        broker.append(1);
        broker.tasks.runDue();

        assertThat(results.getFirst().of(1).offsets()).containsExactly(0L);
        assertThat(broker.metrics().value(PURGATORY)).isEqualTo(0);
    }

    /// KAFKA-14915
    @Test
    void oneFetchServesManyRemotePartitions() {
        TestConsumer consumer = broker.consumer();
        consumer.settings.minBytes(MIB);
        for (int i = 0; i < 20; i++) {
            broker.tiered(i, segment(0, 10, 100));
            consumer.seek(i, 0);
        }

        Result result = consumer.fetch();

        assertThat(result.parts().values())
                .hasSize(20)
                .allMatch(each -> each.offsets().size() == 10);
    }

    /// KAFKA-19462, KAFKA-19795
    @Test
    void responsesKeepToTheirLimitsExceptForTheFirstBatch() {
        TestConsumer consumer = broker.consumer();
        consumer.settings.maxBytes(25_000);
        consumer.partitionBytesMax = 11_000;
        for (int i = 0; i < 10; i++) {
            broker.tiered(i, segment(0, 40, 1_000).batches(1, 30_000).batches(9, 1_000));
            consumer.seek(i, 0);
        }

        for (int i = 0; i < 1_000 && !consumer.hasReached(50); i++) {
            Result result = consumer.fetch();
            List<Long> all =
                    result.parts().values().stream()
                            .flatMap(each -> each.offsets().stream())
                            .toList();
            if (!all.equals(List.of(40L))) {
                assertThat(result.sizeBytes()).isLessThanOrEqualTo(25_000);
                assertThat(result.parts().values()).allMatch(each -> each.sizeBytes() <= 11_000);
            }
        }

        assertThat(consumer.hasReached(50)).isTrue();
    }

    /// KAFKA-19599
    @Test
    void consumerDoesNotSpinWhileTheMetadataLoads() {
        broker.tiered(0, segment(0, 10, 100));
        broker.catalog.unload(TieredBroker.id(0));
        TestConsumer consumer = broker.consumer().seek(0, 0);
        consumer.settings.maxWaitMs(0);

        Result loading = consumer.fetch();
        broker.loop.schedule(100, () -> broker.catalog.load(TieredBroker.id(0)));

        assertThat(loading.of(0).error()).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE);
        assertThat(loading.tookMs()).isEqualTo(500);
        Result loaded = consumer.fetch();
        assertThat(loaded.of(0).offsets()).isEqualTo(range(0, 10));
        assertThat(loaded.tookMs()).isLessThan(250);
    }

    @Test
    void offsetWithoutSegmentIsNotOutOfRange() {
        broker.upload(0, segment(0, 10, 100));
        broker.tiered(0, 20);
        TestConsumer consumer = broker.consumer().seek(0, 0);
        consumer.readTo(10);

        assertThat(consumer.fetch().of(0).error()).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE);

        broker.upload(0, segment(10, 10, 100));
        consumer.readTo(20);
        assertThat(consumer.received(0)).isEqualTo(range(0, 20));
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void storeFailureIsRetriableAndDoesNotCauseSpinning(Kind kind) {
        broker.tiered(0, segment(0, 10, 100));
        broker.store.fail(kind, Operation.READ);
        TestConsumer consumer = broker.consumer().seek(0, 0);

        for (int i = 0; i < 60; i++) {
            Result result = consumer.fetch();
            assertThat(result.of(0).error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
            assertThat(result.tookMs()).isEqualTo(500);
        }
        assertThat(broker.downloads()).hasSizeLessThan(15);
        assertThat(broker.metrics().count(TOPIC_METRICS + "RemoteFetchErrorsPerSec"))
                .isEqualTo((long) broker.downloads().size());

        broker.store.heal();
        consumer.readTo(10);
        assertThat(broker.health.failure()).isNull();
    }

    @Test
    void errorOfAnotherPartitionIsNotDelayed() {
        broker.tiered(0, segment(0, 10, 100));

        Result result = broker.consumer().seek(0, 0).seek(9, 0).fetch();

        assertThat(result.of(9).error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(result.tookMs()).isZero();
    }

    /// KAFKA-15388
    @Test
    void readsAcrossTheGapsOfAOnceCompactedTopic() {
        broker.tiered(
                0,
                segment(0, 2, 100).skip(8),
                new TestSegment(10).skip(10),
                new TestSegment(20).skip(5).batches(1, 100).skip(4));
        broker.append(0);

        for (long offset : List.of(0L, 5L, 12L, 21L, 27L)) {
            TestConsumer consumer = broker.consumer().seek(0, offset);
            while (!consumer.hasReached(31)) {
                assertThat(consumer.fetch().of(0).offsets()).isNotEmpty();
            }
            assertThat(consumer.received(0))
                    .isEqualTo(
                            List.of(0L, 1L, 25L, 30L).stream()
                                    .filter(each -> each >= offset)
                                    .toList());
        }
    }

    @Test
    void readsOverlappingSegmentsWithoutDuplicates() {
        broker.upload(0, segment(0, 3_000, 1_000));
        broker.upload(0, segment(2_000, 3_000, 1_000));
        broker.tiered(0, 4_000);
        broker.append(0);
        TestConsumer consumer = broker.consumer().seek(0, 0);

        consumer.readTo(4_001);

        assertThat(consumer.received(0)).isEqualTo(range(0, 4_001));
    }

    @Test
    void stopsWhereAnUncleanElectionLeftTheSegment() {
        broker.upload(0, segment(0, 3_000, 1_000));
        Partition partition = broker.tiered(0, 3_000);
        TestConsumer consumer = broker.consumer().seek(0, 0);
        consumer.partitionBytesMax = 1;
        consumer.fetch();

        partition
                .log()
                .tiering()
                .restartFrom(0, 20, LeaderEpochs.EMPTY.assign(0, 0).assign(1, 10), new byte[0]);
        consumer.partitionBytesMax = MIB;

        assertThat(consumer.fetch().of(0).offsets()).isEqualTo(range(1, 10));
        assertThat(consumer.fetch().of(0).error()).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE);
    }

    @Test
    void readsLegacyMessages() {
        broker.tiered(0, new TestSegment(0).legacy(0).legacy(1).batches(1, 10).legacy(0));

        assertThat(broker.consumer().seek(0, 1).fetch().of(0).offsets()).isEqualTo(range(1, 4));
    }

    @Test
    void followerReplicaServesConsumers() {
        broker.tiered(0, segment(0, 10, 100))
                .apply(TestLogs.registration(2, 1, List.of(1, 2), List.of(1, 2)));

        assertThat(broker.consumer().seek(0, 0).fetch().of(0).offsets()).isEqualTo(range(0, 10));
    }

    @Test
    void followerIsSentToRemoteStorageWithTheLogStartOffset() {
        Partition partition = broker.tiered(0, segment(0, 10, 100));
        partition.deleteRecordsBefore(3, _ -> {});
        partition.apply(TestLogs.registration(1, 1, List.of(1, 2), List.of(1)));
        TestConsumer follower = broker.consumer().seek(0, 5);
        follower.settings.replicaId(2);

        Result result = follower.fetch();

        assertThat(result.of(0).error()).isEqualTo(ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE);
        assertThat(result.of(0).logStartOffset()).isEqualTo(3);
        assertThat(result.tookMs()).isZero();
        assertThat(broker.downloads()).isEmpty();
    }

    @Test
    void quotaLimitsTheRateAndCanBeChanged() {
        broker.set("remote.log.manager.fetch.max.bytes.per.second", String.valueOf(MIB));
        broker.tiered(0, segment(0, 4_000, 10_000));
        TestConsumer consumer = broker.consumer().seek(0, 0);

        while (broker.clock.monotonicMs() < 20_000) {
            assertThat(consumer.fetch().of(0).error()).isEqualTo(ErrorCode.NONE);
        }
        assertThat(consumer.receivedBytes()).isBetween(18L * MIB, 23L * MIB);
        assertThat(broker.reads.throttleTimesMs().quantile(1)).isPositive();

        broker.set("remote.log.manager.fetch.max.bytes.per.second", String.valueOf(Long.MAX_VALUE));
        consumer.readTo(4_000);
        assertThat(broker.clock.monotonicMs()).isLessThan(23_000);
    }

    @Test
    void consumerOverItsQuotaStartsNoDownload() {
        broker.tiered(0, segment(0, 10, 100));
        TestConsumer consumer = broker.consumer().seek(0, 0);
        consumer.quota.state = State.EXHAUSTED;

        Result denied = consumer.fetch();
        broker.tasks.runForMs(1_000);

        assertThat(denied.of(0).error()).isEqualTo(ErrorCode.NONE);
        assertThat(denied.sizeBytes()).isZero();
        assertThat(denied.tookMs()).isZero();
        assertThat(broker.downloads()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"EXHAUSTED", "EXHAUSTED_DURING_READ"})
    void downloadIsKeptUntilTheConsumersQuotaAllowsIt(State exhausted) {
        broker.tiered(0, segment(0, 10, 100));
        TestConsumer consumer = broker.consumer().seek(0, 0);
        broker.loop.schedule(10, () -> consumer.quota.state = exhausted);

        assertThat(consumer.fetch().sizeBytes()).isZero();

        consumer.quota.state = State.AVAILABLE;
        Result admitted = consumer.fetch();
        assertThat(admitted.of(0).offsets()).isEqualTo(range(0, 10));
        assertThat(consumer.quota.chargedBytes).isEqualTo(admitted.sizeBytes());
        assertThat(broker.downloads()).hasSize(1);
    }

    @Test
    void waitCanBeChangedAndIsCounted() {
        broker.latencyMs = () -> 1_000;
        broker.tiered(0, segment(0, 10, 100));
        broker.set("remote.fetch.max.wait.ms", "1500");
        TestConsumer consumer = broker.consumer().seek(0, 0);

        assertThat(consumer.fetch().tookMs()).isEqualTo(1_500);
        int sizeBytes = consumer.fetch().sizeBytes();

        MetricReader metrics = broker.metrics();
        assertThat(metrics.count(EXPIRATIONS)).isEqualTo(1L);
        assertThat(metrics.count(TOPIC_METRICS + "RemoteFetchRequestsPerSec")).isEqualTo(1L);
        assertThat(metrics.count(TOPIC_METRICS + "RemoteFetchBytesPerSec"))
                .isEqualTo((long) sizeBytes);
    }

    @Test
    void readerMetricsHaveKafkasNames() {
        for (var name :
                List.of(
                        RemoteStorageMetrics.REMOTE_LOG_READER_TASK_QUEUE_SIZE_METRIC,
                        RemoteStorageMetrics.REMOTE_LOG_READER_AVG_IDLE_PERCENT_METRIC,
                        RemoteStorageMetrics.REMOTE_LOG_READER_FETCH_RATE_AND_TIME_METRIC,
                        RemoteStorageMetrics.REMOTE_FETCH_BYTES_PER_SEC_METRIC,
                        RemoteStorageMetrics.REMOTE_FETCH_REQUESTS_PER_SEC_METRIC,
                        RemoteStorageMetrics.FAILED_REMOTE_FETCH_PER_SEC_METRIC)) {
            assertThat(broker.metrics().names(name.getMBeanName()))
                    .as(name.getMBeanName())
                    .hasSize(1);
        }
    }
}
