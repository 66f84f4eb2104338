package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.ActiveProducer;
import dev.odradek.log.Batches;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.ProducerBudget;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.wire.CopyWrite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which producer entries the logs of a node give up for their [ProducerBudget].
final class EarlyExpiryTest {
    private static final int ENTRY_BYTES = 160;

    /// The number of entries that fill the budget.
    private static final int LIMIT = 800;

    /// Includes the granularity of the ages, and the interval of the checks.
    private static final long IDLE_MS = ProducerBudget.RECENT_MS + 80_000;

    private final MachineNode node = new MachineNode();
    private ProducerBudget budget = new ProducerBudget(node.clock);

    @AfterEach
    void close() {
        node.close();
    }

    /// Starts a new process.
    private void start(long limitEntries) {
        budget = new ProducerBudget(node.clock);
        budget.limitBytes(limitEntries * ENTRY_BYTES);
        long never = Long.MAX_VALUE;
        node.settings =
                new LogDirectorySettings(
                        MachineNode.PATHS,
                        "cluster",
                        1,
                        node.settings.threads(),
                        never,
                        never,
                        never,
                        never,
                        never,
                        never,
                        1,
                        FlushWindow.NONE,
                        true,
                        new ProducerSettings(never, false, budget));
        node.open();
        node.directories.startMaintenance();
    }

    private PartitionLog follower(int partition) {
        return node.create(partition, MovingNode.A, 0);
    }

    /// Replicates one batch for each of some producers. Their timestamps are decades old.
    private void add(PartitionLog log, long firstId, int producers) {
        for (long id = firstId; id < firstId + producers; id++) {
            log.appendAsFollower(next(log).producer(id, 0, 0).of("a"));
            node.tasks.runDue();
        }
    }

    private void lead(PartitionLog log, long firstId, int producers) {
        log.assignEpoch(0, log.logEndOffset());
        for (long id = firstId; id < firstId + producers; id++) {
            log.appendAsLeader(batch().producer(id, 0, 0).of("a"), 0, AppendOrigin.CLIENT);
            node.tasks.runDue();
        }
    }

    private void commit(PartitionLog log, long firstId, int producers) {
        for (long id = firstId; id < firstId + producers; id++) {
            log.appendAsFollower(next(log).producer(id, 0, -1).marker(true, 0));
        }
    }

    private static Batches next(PartitionLog log) {
        return batch().offset(log.logEndOffset()).epoch(0);
    }

    private static void assertHas(PartitionLog log, long firstId, int producers) {
        assertThat(LongStream.range(firstId, firstId + producers)).allMatch(log::hasProducer);
    }

    @Test
    void expiresNothingBelowThreeQuarters() {
        start(LIMIT);
        PartitionLog log = follower(0);
        add(log, 0, 600);

        node.tasks.runForMs(IDLE_MS);

        assertThat(log.producerCount()).isEqualTo(600);
    }

    @Test
    void expiresTheLongestIdleEntriesOfTheLargestLogAfterFiveMinutes() {
        start(LIMIT);
        PartitionLog quiet = follower(0);
        PartitionLog leaking = follower(1);
        add(quiet, 0, 50);
        add(leaking, 0, 700);
        node.machine.skewWallMs(10 * IDLE_MS);
        node.tasks.runForMs(ProducerBudget.RECENT_MS);
        assertThat(budget.expiredCount()).isZero();

        node.tasks.runForMs(IDLE_MS - ProducerBudget.RECENT_MS);

        assertHas(quiet, 0, 50);
        assertHas(leaking, 251, 449);
        assertThat(budget.usedBytes()).isLessThanOrEqualTo(budget.eighths(5));
        assertThat(budget.allowsDuplicates()).isFalse();
    }

    @Test
    void noticesPressureThatReturnsSlowly() {
        start(LIMIT);
        PartitionLog log = follower(0);
        add(log, 0, 20);
        node.tasks.runForMs(IDLE_MS);
        add(log, 20, 590);
        node.tasks.runForMs(60_000);
        assertThat(budget.isUnderPressure()).isFalse();

        add(log, 610, 20);
        node.tasks.runForMs(IDLE_MS);

        assertThat(budget.isUnderPressure()).isFalse();
    }

    @Test
    void followerMakesRoomForWhatItsLeaderHasAlreadyReplaced() {
        start(LIMIT);
        PartitionLog log = follower(0);
        add(log, 0, 700);
        node.tasks.runForMs(ProducerBudget.RECENT_MS + 30_000);

        add(log, 700, 400);

        assertHas(log, 700, 400);
        assertThat(budget.expiredCount()).isPositive();
        assertThat(budget.droppedCount()).isZero();
    }

    @Test
    void followersDropRecentEntriesBeforeLeadersDo() {
        start(LIMIT);
        PartitionLog led = follower(0);
        PartitionLog followed = follower(1);
        lead(led, 0, 500);
        add(followed, 0, 500);
        assertHas(led, 0, 500);
        assertHas(followed, 350, 150);
        assertThat(budget.usedBytes()).isLessThan(budget.eighths(9));
        assertThat(budget.allowsDuplicates()).isTrue();

        lead(led, 500, 1_000);

        assertHas(led, 1_000, 500);
        assertThat(budget.usedBytes()).isLessThanOrEqualTo(budget.eighths(10));
        node.tasks.runForMs(IDLE_MS);
        assertThat(budget.allowsDuplicates()).isFalse();
    }

    @Test
    void dropsTransactionalProducersLastAndOpenTransactionsNever() {
        start(LIMIT);
        PartitionLog log = follower(0);
        log.appendAsFollower(next(log).producer(0, 0, 0).transactional().of("a"));
        commit(log, 1, 100);
        node.tasks.runForMs(IDLE_MS);
        add(log, 1_000, 3_000);
        assertHas(log, 0, 101);

        commit(log, 10_000, 3_000);

        assertThat(log.hasProducer(1)).isFalse();
        assertThat(budget.usedBytes()).isLessThanOrEqualTo(budget.eighths(10));
        log.highWatermark(log.logEndOffset());
        assertThat(log.lastStableOffset()).isZero();
        commit(log, 0, 1);
        log.highWatermark(log.logEndOffset());
        assertThat(log.lastStableOffset()).isEqualTo(log.logEndOffset());
    }

    @Test
    void leavesAPlaceholderWithTheLastMarkerOfExpiredTransactionalProducers() {
        start(LIMIT);
        PartitionLog plain = follower(1);
        add(plain, 0, 300);
        PartitionLog log = follower(0);
        for (long id = 1; id <= 700; id++) {
            log.appendAsFollower(next(log).producer(id, 0, -1).at(1_000 + id).marker(true, 0));
        }
        node.tasks.runForMs(IDLE_MS);
        long lastExpired =
                LongStream.rangeClosed(1, 700)
                        .filter(id -> !log.hasProducer(id))
                        .max()
                        .orElseThrow();
        assertThat(plain.producerCount()).isZero();

        node.stop();
        start(LIMIT);

        assertThat(node.log(0).activeProducer(ActiveProducer.PLACEHOLDER_ID))
                .extracting(ActiveProducer::lastTimestampMs)
                .isEqualTo(1_000 + lastExpired);
    }

    @Test
    void dropsCopiedProducersFirstAndAtAnyAge() {
        start(LIMIT);
        PartitionLog own = follower(0);
        PartitionLog mirror = follower(1);
        add(own, 0, 400);
        node.tasks.runForMs(IDLE_MS);
        long copied = CopyWrite.PRODUCER_ID_MIN;
        mirror.appendAsFollower(next(mirror).producer(copied, 0, 0).transactional().of("a"));

        add(mirror, copied + 1, 3_000);

        assertHas(own, 0, 400);
        assertHas(mirror, copied, 1);
        assertThat(budget.isUnderPressure()).isFalse();
        assertThat(budget.droppedCount()).isZero();
    }

    @Test
    void truncationKeepsTheAgesOfTheRemainingBatches() {
        start(LIMIT);
        PartitionLog log = follower(0);
        for (int round = 0; round < 4; round++) {
            add(log, round * 500, 500);
            node.tasks.runForMs(IDLE_MS);
        }

        log.truncateTo(1_500);
        node.tasks.runDue();
        add(log, 5_000, 700);

        assertHas(log, 5_000, 700);
        assertThat(budget.isUnderPressure()).isTrue();
        assertThat(budget.droppedCount()).isZero();
    }

    @Test
    void movedAndDeletedLogsReturnTheirShare() {
        start(LIMIT);
        add(follower(0), 0, 100);

        node.move(0, MovingNode.B);
        node.awaitMoves();
        assertThat(budget.usedBytes()).isEqualTo(100 * ENTRY_BYTES);

        node.directories.delete(MachineNode.orders(0));
        assertThat(budget.usedBytes()).isZero();
    }

    /// The snapshots are large enough to be read in chunks.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void loadsWithinTheBudgetWhatWasWrittenWithoutOne(boolean isCleanStop) {
        start(1_000_000);
        for (int partition = 0; partition < 3; partition++) {
            PartitionLog log = follower(partition);
            log.appendAsFollower(next(log).producer(0, 0, 0).transactional().of("a"));
            add(log, 1, 5_000);
        }
        add(follower(3), 0, 20);
        if (isCleanStop) {
            node.stop();
        }
        var peakBytes = new AtomicLong();
        node.disk.onCall((_, _) -> peakBytes.accumulateAndGet(budget.usedBytes(), Math::max));
        budget = new ProducerBudget(node.clock);

        start(LIMIT);

        assertThat(peakBytes.get()).isBetween(budget.eighths(6), budget.eighths(11));
        for (int partition = 0; partition < 3; partition++) {
            assertHas(node.log(partition), 0, 1);
            assertHas(node.log(partition), 4_901, 100);
        }
        assertHas(node.log(3), 0, 20);
    }

    @Test
    void replacesALargeCorruptSnapshot() throws IOException {
        start(1_000_000);
        PartitionLog log = follower(0);
        add(log, 0, 5_000);
        node.stop();
        try (DiskFile file = node.mount().open(snapshotOf(log), Disk.Access.UPDATE)) {
            file.write(ByteBuffer.wrap(new byte[] {1}), 10);
        }

        start(1_000_000);

        assertHas(node.log(0), 0, 5_000);
        assertThat(budget.usedBytes()).isEqualTo(5_000 * ENTRY_BYTES);
    }

    @Test
    void kafkaReadsTheSnapshotOfTheRemainingEntries(@TempDir Path directory) throws IOException {
        start(LIMIT);
        PartitionLog log = follower(0);
        log.appendAsFollower(next(log).producer(0, 0, 0).transactional().of("a"));
        add(log, 1, 3_000);
        commit(log, 10_000, 3_000);
        assertHas(log, ActiveProducer.PLACEHOLDER_ID, 1);
        node.stop();
        Path file = Files.write(directory.resolve("snapshot"), node.mount().read(snapshotOf(log)));

        assertThat(ProducerStateManager.readSnapshot(file.toFile()))
                .map(each -> each.producerId() + " " + each.currentTxnFirstOffset().orElse(-1))
                .hasSizeLessThan(2 * LIMIT)
                .containsExactlyInAnyOrderElementsOf(
                        log.activeProducers().stream()
                                .map(each ->
                                        each.producerId() + " " + each.transactionFirstOffset())
                                .toList());
    }

    private static Path snapshotOf(PartitionLog log) {
        return SegmentFiles.path(
                log.directory(), log.logEndOffset(), SegmentFiles.Kind.PRODUCER_SNAPSHOT);
    }
}
