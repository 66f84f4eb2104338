package dev.odradek.broker.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.RecordBatchView;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordCopierTest extends CopierFixture {
    /// Redpanda 31659.
    @Test
    void keepsProducerIdsApartWithoutAnAllocator() {
        original.append("a", "b");
        assertComplete(start());
        assertThat(copy.batches.getFirst().producerId())
                .isEqualTo((1L << 62) + 42 + FakeLog.PRODUCER_ID);
        assertThat(copy.batches).allMatch(RecordBatchView::isCrcValid);
    }

    /// Redpanda 30785.
    @Test
    void logStartNeverOvertakesTheSource() {
        original.append("a", "b", "c").append("d").start = 1;
        assertComplete(start());
        assertThat(copy.records()).containsExactly("1=b", "2=c", "3=d");
    }

    /// Redpanda 30996.
    @Test
    void logStartOfIdlePartitionFollows() {
        original.append("a").append("b");
        RecordCopier copier = start();
        original.start = 2;
        assertComplete(copier);
    }

    /// Redpanda 28417.
    @Test
    void onePartitionCopiesMegabytesPerRoundTrip() {
        for (int i = 0; i < 30; i++) {
            source.log(i).leader = i;
        }
        start();
        fill(original, 24);
        tasks.runForMs(20 * FakeBrokers.ROUND_TRIP_MS);
        assertThat(copy.end).isEqualTo(original.end);
    }

    /// Redpanda 30261.
    @Test
    void waitsForRestartedSourceWithLowerOffsets() {
        original.append("a").append("b");
        RecordCopier copier = start();
        original.epoch++;
        original.highWatermarkMax = 0;
        tasks.runForMs(3 * SourceHistory.SHORT_SOURCE_GRACE_MS);
        assertThat(progress(copier).matches(2)).isFalse();
        assertThat(progress(copier).obstacle()).contains("not yet committed offset 1");
        original.append("c").highWatermarkMax = Long.MAX_VALUE;
        assertComplete(copier);
    }

    /// Kafka pull request 22248. The source has no topic IDs.
    @Test
    void haltsWhenTheTopicIsRecreated() {
        original.append("a").append("b");
        start();
        source.logs.set(0, new FakeLog());
        assertHalts("truncated to offset 0", "0=a", "1=b");
    }

    @Test
    void haltsWhenATopicWithoutAnIdHasALowerEpochThanBefore() {
        original.epoch = 3;
        original.append("a");
        start();
        source.logs.set(0, new FakeLog().append("a").append("x"));
        assertHalts("epoch has fallen from 3 to 0", "0=a");
    }

    @Test
    void haltsWhenTheSourceLacksOnlyTheLastRecord() {
        original.append("a").append("b");
        start().close();
        original.truncate(1);
        start();
        assertHalts("shorter than the copy", "0=a", "1=b");
    }

    @Test
    void haltsAfterUncleanElectionEvenIfTheLastBatchIsEqual() {
        original.append("a").append("b");
        start();
        original.truncate(0).append("x").append("b").append("c");
        assertHalts("truncated to offset 0", "0=a", "1=b");
    }

    @Test
    void deletesNothingForASourceThatChangedWhileNoCopierRan() {
        original.append("a").append("b");
        start().close();
        original.truncate(1).append("x").append("c").start = 1;
        start();
        assertHalts("differ from the copy", "0=a", "1=b");
    }

    @Test
    void haltsIfAShorterBatchAndAGapReplaceTheLastCopiedBatch() {
        original.append("a", "b");
        start().close();
        original.truncate(0).append("x").end = 5;
        original.append("c");
        start();
        assertHalts("differ from the copy", "0=a", "1=b");
    }

    @Test
    void continuesAfterCompactionRemovedTheLastCopiedBatch() {
        compactWith(60_000);
        original.append("a").append("b");
        start().close();
        original.append("c").batches.remove(1);
        start();
        assertThat(copy.records()).containsExactly("0=a", "1=b", "2=c");
    }

    @Test
    void copiesEmptyPartitionThatEndsAboveZero() {
        original.start = 50;
        original.end = 50;
        start().close();
        assertComplete(start());
    }

    @Test
    void continuesAfterPartialWritesWithoutBackingOff() {
        for (int i = 0; i < 20; i++) {
            original.append("value " + i);
        }
        target.appendsOneBatchPerWrite = true;
        assertComplete(start());
    }

    @Test
    void reportsMissingPermissionOnTheCluster() {
        original.append("a");
        target.writeError = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
        assertThat(progress(start()).obstacle()).contains("ALTER on the cluster");
    }

    @Test
    void reportsKafkaLeaderOnTheTarget() {
        original.append("a");
        target.writeError = ErrorCode.INVALID_REQUIRED_ACKS;
        RecordCopier copier = start();
        assertThat(progress(copier).obstacle()).contains("runs Apache Kafka");
        assertThat(progress(copier).lag()).isEqualTo(-1);
        target.writeError = ErrorCode.NONE;
        assertComplete(copier);
    }

    @Test
    void stalledTargetBrokerTakesOnlyItsShareOfMemory() {
        for (int i = 1; i <= 30; i++) {
            target.log(i).leader = 1;
        }
        source.log(30);
        start();
        target.stalledBroker = 1;
        source.logs.forEach(log -> fill(log, 1));
        tasks.runForMs(5_000);
        assertThat(copy.end).isEqualTo(original.end);
        assertThat(source.fetchedBytes).isLessThan(9 * MIB);
    }

    @Test
    void stalledSourceBrokerDelaysOnlyItsPartitions() {
        source.log(1).leader = 1;
        start();
        source.stalledBroker = 1;
        fill(original, 8);
        tasks.runForMs(1_000);
        assertThat(copy.end).isEqualTo(original.end);
    }

    @Test
    void sharesTheRateAmongPartitions() {
        bytesPerSecond = MIB;
        for (int i = 0; i < 3; i++) {
            fill(source.log(i), 8);
        }
        assertThat(start().copiedBytes()).isBetween(4L * MIB, 6L * MIB);
        assertThat(target.logs).allMatch(log -> log.end >= 8);
    }

    @Test
    void honorsThrottleTime() {
        source.throttleMs = 2_000;
        assertThat(progress(start()).obstacle()).isNull();
        assertThat(source.fetches).isEqualTo(3);
    }

    @Test
    void shrinksFetchesThatExceedTheQuota() {
        source.quotaWindowBytes = MIB / 2;
        fill(original, 4);
        assertComplete(start());
    }

    @Test
    void partialBatchDoesNotCountAsBeingServed() {
        bytesPerSecond = MIB;
        fill(original, 12);
        source.log(1).append("x".repeat(MIB)).sendsPartialBatches = true;
        start();
        assertThat(target.log(1).end).isEqualTo(1);
    }

    @Test
    void verifiesLargeBatchesWithoutNamingAllPartitionsInEachFetch() {
        for (int i = 0; i < 300; i++) {
            source.log(i).append("x".repeat(33 << 10));
        }
        start().close();
        assertComplete(start());
        assertThat(target.fetchedPartitions).isLessThan(300 * 64);
    }

    @Test
    void haltsWhenTheTopicIsRecreatedAndRefilledBetweenTwoFetches() {
        original.append("a");
        start();
        source.throttleMs = 2_000;
        tasks.runForMs(500);
        source.throttleMs = 0;
        source.logs.set(0, new FakeLog().append("x").append("y"));
        assertHalts("differ from the copy", "0=a");
    }

    @Test
    void advancesWhenAllFetchesAreFarApart() {
        bytesPerSecond = MIB / 12;
        fill(original, 1);
        assertComplete(start());
    }

    @Test
    void newCopierWaitsForAStaleHighWatermark() {
        compactWith(60_000);
        original.append("a").append("b");
        start().close();
        original.append("c").leader = 1;
        original.epoch++;
        original.highWatermarkMax = 1;
        RecordCopier copier = start();
        tasks.runForMs(3 * SourceHistory.SHORT_SOURCE_GRACE_MS);
        assertThat(progress(copier).isVerified()).isFalse();
        assertThat(progress(copier).lag()).isEqualTo(-1);
        original.highWatermarkMax = Long.MAX_VALUE;
        assertComplete(copier);
    }

    @Test
    void longFirstCopyOutrunsRetention() {
        addLongPartitions(8);
        source.log(8).append("short");
        RecordCopier copier = start();
        assertThat(target.log(8).end).isEqualTo(1);
        assertThat(copier.progress().values())
                .allMatch(each -> each.lag() >= 0 && each.obstacle() == null);
        source.logs.subList(0, 8).forEach(log -> log.start = 5_000);
        assertAllComplete(copier);
    }

    @Test
    void blockedPartitionGivesUpItsTurn() {
        addLongPartitions(2);
        start();
        original.readableFrom = Long.MAX_VALUE;
        tasks.runForMs(30_000);
        assertThat(copy.end).isLessThan(original.end);
        assertThat(target.log(1).end).isEqualTo(source.log(1).end);
    }

    @Test
    void unreadableEmptyCopiesDoNotKeepTheTurnAmongThemselves() {
        addLongPartitions(8);
        source.logs.subList(0, 7).forEach(log -> log.readableFrom = Long.MAX_VALUE);
        start();
        tasks.runForMs(30_000);
        assertThat(target.log(7).end).isEqualTo(source.log(7).end);
    }

    @Test
    void partitionThatNeverCatchesUpGivesUpItsTurn() {
        addLongPartitions(2);
        start();
        for (int i = 0; i < 8; i++) {
            appendManyRecords(original);
            tasks.runForMs(5_000);
        }
        assertThat(copy.end).isLessThan(original.end);
        assertThat(target.log(1).end).isEqualTo(source.log(1).end);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void twoCopiersSurviveElectionsAndLostWrites(long seed) {
        var random = new Random(seed);
        RecordCopier first = start();
        RecordCopier second = start();
        for (int i = 0; i < 300; i++) {
            switch (random.nextInt(20)) {
                case 0 -> original.epoch++;
                case 1 -> target.losesNextWrite = true;
                case 2 -> original.start = random.nextLong(original.start, copy.end + 1);
                default -> original.append("a" + i, "b" + i);
            }
            tasks.runForMs(random.nextInt(200));
        }
        assertComplete(first);
        assertComplete(second);
    }
}
