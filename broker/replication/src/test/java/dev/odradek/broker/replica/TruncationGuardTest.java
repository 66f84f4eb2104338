package dev.odradek.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReplicaConfig;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests broker 1 when its successor, broker 2, lacks its last record.
class TruncationGuardTest {
    private final ReplicaCluster cluster;

    TruncationGuardTest() throws IOException {
        cluster = new ReplicaCluster(1);
        cluster.createWithOneRecord();
        cluster.unreachable.add(1);
        cluster.append(1, 0, "lost");
    }

    @Test
    void keepsCommittedRecordsAndAlertsForAnHour() {
        log().highWatermark(2);
        failOver(LeaderRecoveryState.RECOVERED);

        assertThat(keptFiles()).hasSize(1);
        assertThat(alerts()).isOne();
        cluster.tasks.runForMs(3_600_000);
        assertThat(alerts()).isZero();
    }

    @Test
    void deletesUncommittedRecords() {
        failOver(LeaderRecoveryState.RECOVERED);

        assertThat(keptFiles()).isEmpty();
        assertThat(alerts()).isZero();
    }

    @Test
    void deletesRecordsAfterAnUncleanElection() {
        log().highWatermark(2);
        failOver(LeaderRecoveryState.RECOVERING);

        assertThat(keptFiles()).isEmpty();
        assertThat(alerts()).isZero();
    }

    @Test
    void deletesRecordsIfTheTopicPermitsUncleanElections() {
        log().highWatermark(2);
        cluster.node(1).config = LogConfig.defaults().with(new ReplicaConfig(1, true));
        cluster.replica(1, 0).reconfigure(cluster.node(1).config);
        failOver(LeaderRecoveryState.RECOVERED);

        assertThat(keptFiles()).isEmpty();
        assertThat(alerts()).isZero();
    }

    /// The leader has copied the log after compaction had removed the whole second epoch.
    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void gapInTheLeadersLogIsNoDisputeIfTheTopicIsCompacted(boolean isCompacted, int disputes) {
        cluster.node(1).config =
                LogConfig.defaults()
                        .with(new CompactionConfig(isCompacted, 0, 0, Long.MAX_VALUE, 0.5));
        cluster.replica(1, 0).reconfigure(cluster.node(1).config);
        cluster.elect(0, 1, 1, 2, 3);
        cluster.tasks.runDue();
        cluster.append(1, 0, "superseded");
        log().highWatermark(3);
        cluster.replica(2, 0).log().maintenance().skipTo(3);

        failOver(LeaderRecoveryState.RECOVERED, 5);

        assertThat(keptFiles()).hasSize(disputes);
        assertThat(alerts()).isEqualTo(disputes);
    }

    @Test
    void lackOfSpaceForTheCopyDoesNotStallThePartition() {
        log().highWatermark(2);
        cluster.node(1)
                .disk
                .fail(
                        DiskCall.WRITE,
                        path -> path.toString().endsWith(".damaged"),
                        1,
                        DiskError.NO_SPACE);
        failOver(LeaderRecoveryState.RECOVERED);

        assertThat(keptFiles()).isEmpty();
        assertThat(alerts()).isOne();
    }

    @Test
    void keepsAllSegmentsIfTheLeaderEndsBeforeThem() {
        PartitionLog log = log();
        log.truncateFullyAndStartAt(10);
        cluster.append(1, 0, "first");
        log.roll();
        cluster.append(1, 0, "second");
        log.highWatermark(12);
        failOver(LeaderRecoveryState.RECOVERED);

        assertThat(keptFiles()).hasSize(2);
    }

    @Test
    void epochsCountUntilTheRecordsAfterTheComparedBatchAreTruncated() {
        var guard = new TruncationGuard(cluster.replica(1, 0), 2);
        var report = new EpochEndOffset(0, 0);
        int crc = new RecordBatchView().wrap(TestLogs.batch("a"), 0).crc();

        assertThat(guard.agreedUntil(report, 0, new TruncationGuard.BatchId(0, 1, 0, crc), false))
                .isOne();
        assertThat(guard.areEpochsRefuted()).isFalse();

        assertThat(guard.obey(report, null, 1, 0)).isTrue();
        assertThat(guard.areEpochsRefuted()).isTrue();
    }

    /// The leader's second epoch begins inside a batch of this replica.
    @Test
    void fetchesTheWholeBatchAgainInWhichTheLogsDiverge() {
        log().truncateTo(0);
        var _ = log().appendAsLeader(TestLogs.batch("a", "lost"), 0, AppendOrigin.CLIENT);

        failOver(LeaderRecoveryState.RECOVERED);

        assertThat(log().sizeBytes()).isEqualTo(cluster.replica(2, 0).log().sizeBytes());
    }

    /// The damage covers offset 0, and thereby hides where offset 1 begins.
    @Test
    void cutsBeforeDamageThatHidesTheDivergenceOnceOutOfTheIsr() throws IOException {
        Path file = SegmentFiles.path(log().directory(), 0, SegmentFiles.Kind.LOG);
        try (var damaged = cluster.node(1).disk.mount().open(file, Disk.Access.UPDATE)) {
            damaged.write(ByteBuffer.allocate((int) damaged.sizeBytes() - 1), 0);
        }
        var guard = new TruncationGuard(cluster.replica(1, 0), 2);
        var report = new EpochEndOffset(0, 1);
        assertThatThrownBy(() -> guard.obey(report, null, 1, 0))
                .isInstanceOf(LogFailureException.class);
        assertThat(log().logEndOffset()).isEqualTo(2);

        failOver(LeaderRecoveryState.RECOVERED);

        assertThat(keptFiles()).hasSize(1);
        assertThat(log().isDamaged()).isFalse();
    }

    @Test
    void sharedBatchBeforeTheDivergenceRefutesNothing() {
        var guard = new TruncationGuard(cluster.replica(1, 0), 2);
        int crc = new RecordBatchView().wrap(TestLogs.batch("a"), 0).crc();

        long agreed =
                guard.agreedUntil(
                        new EpochEndOffset(0, 1),
                        1,
                        new TruncationGuard.BatchId(0, 1, 0, crc),
                        true);

        assertThat(agreed).isOne();
        assertThat(alerts()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void readErrorIsNoEvidenceOfADivergence(int failedRead) {
        var guard = new TruncationGuard(cluster.replica(1, 0), 2);
        int crc = new RecordBatchView().wrap(TestLogs.batch("a"), 0).crc();
        var sample = new TruncationGuard.BatchId(0, 1, 0, crc);
        var reads = new AtomicInteger();
        cluster.node(1)
                .disk
                .fail(
                        DiskCall.READ,
                        _ -> reads.incrementAndGet() == failedRead,
                        1,
                        DiskError.INPUT_OUTPUT);

        assertThatThrownBy(() -> guard.agreedUntil(new EpochEndOffset(0, 0), 0, sample, false))
                .isInstanceOf(LogFailureException.class);
    }

    private void failOver(LeaderRecoveryState state) {
        failOver(state, 3);
    }

    private void failOver(LeaderRecoveryState state, long expectedHighWatermark) {
        cluster.publish(ReplicaCluster.change(0, 2, 2).leaderRecoveryState(state.code()));
        cluster.tasks.runDue();
        cluster.append(2, 0, "b");
        cluster.append(2, 0, "c");
        cluster.unreachable.clear();
        cluster.tasks.runForMs(3_000);
        assertThat(cluster.registration(0).isr()).contains(1);
        assertThat(log().highWatermark()).isEqualTo(expectedHighWatermark);
    }

    private PartitionLog log() {
        return cluster.replica(1, 0).log();
    }

    private List<String> keptFiles() {
        return cluster.node(1).disk.peekNames(log().directory()).stream()
                .filter(name -> name.endsWith(".damaged"))
                .toList();
    }

    private int alerts() {
        return cluster.replica(1, 0).meters().broker().disputedTruncations().recentCount();
    }
}
