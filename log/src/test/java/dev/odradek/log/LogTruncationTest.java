package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.SimulatedLog.BATCH_BYTES;
import static dev.odradek.log.SimulatedLog.batches;
import static dev.odradek.log.SimulatedLog.timestampOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.odradek.base.check.Moment;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.index.TimeIndex;
import dev.odradek.log.recover.SegmentInventory;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.SimVolume;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the removal of records at either end of a log, and the order in which it becomes durable.
final class LogTruncationTest {
    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final SimulatedLogFiles files = orders.files;
    private final PartitionLog log = orders.log;

    /// Describes what a crash would find at each moment of a step: the segments, and whether the
    /// directory has the truncation mark or unsynced segment names.
    private List<String> statesDuring(Runnable step) {
        var states = new ArrayList<String>();
        try (var _ = Moment.observe(moment -> states.add(moment.name() + state()))) {
            step.run();
        }
        states.add("DONE" + state());
        return states;
    }

    private String state() {
        var text = new StringBuilder();
        files.names().stream()
                .filter(name -> name.endsWith(".log"))
                .forEach(name -> text.append(' ').append(name));
        if (files.names().contains(Mark.TRUNCATING.fileName())) {
            text.append(" marked");
        }
        if (files.unsyncedNames().stream().anyMatch(name -> name.endsWith(".log"))) {
            text.append(" unsynced");
        }
        return text.toString();
    }

    private Set<Long> inventory() throws IOException {
        return SegmentInventory.read(orders.disk.mount(), SimulatedLog.DIRECTORY)
                .entries()
                .keySet();
    }

    private void appendThreeSegments() {
        orders.appendSegments(3, 3, 3);
        orders.flushAndCheckpoint();
    }

    @Test
    void truncationRemovesEachSegmentDurablyBeforeTheNext() throws IOException {
        appendThreeSegments();

        assertThat(statesDuring(() -> log.truncateTo(2)))
                .containsExactly(
                        "TRUNCATION_BEGUN 0.log 3.log 6.log marked",
                        "TRUNCATION_REMOVED_SEGMENT 0.log 3.log marked",
                        "TRUNCATION_REMOVED_SEGMENT 0.log marked",
                        "TRUNCATION_UNFLUSHED 0.log marked",
                        "TRUNCATION_FINISHED 0.log",
                        "DONE 0.log");
        assertThat(inventory()).isEmpty();
        assertThat(files.unsynced()).isEmpty();
    }

    @Test
    void fullTruncationCreatesItsSegmentAfterTheOthersAreDurablyDeleted() {
        appendThreeSegments();

        assertThat(statesDuring(() -> log.truncateFullyAndStartAt(20)))
                .containsExactly(
                        "FULL_TRUNCATION_BEGUN 0.log 3.log 6.log marked",
                        "TRUNCATION_REMOVED_SEGMENT 0.log 3.log marked",
                        "TRUNCATION_REMOVED_SEGMENT 0.log marked",
                        "TRUNCATION_REMOVED_SEGMENT marked",
                        "FULL_TRUNCATION_EMPTIED marked",
                        "DONE 20.log");
        assertThat(files.content(EpochCheckpoint.FILE_NAME))
                .isEqualTo(EpochCheckpoint.encode(List.of()));
        assertThat(files.unsynced()).isEmpty();
    }

    @Test
    void noSnapshotOutlivesTheSegmentsOfAFullTruncation() throws IOException {
        new LogScript(orders).append("t1 d");
        orders.restart();
        var unsynced = new ArrayList<List<String>>();
        files.before(DiskCall.OPEN, "20.log", () -> unsynced.add(files.unsyncedNames()));

        orders.log.truncateFullyAndStartAt(20);

        assertThat(unsynced).containsExactly(List.of());
        assertThat(orders.log.producerCount()).isZero();
    }

    @Test
    void fullTruncationOfATieredLogRemovesItsFirstSegmentLast() {
        log.reconfigure(log.config().with(SimulatedLog.TIERED));
        appendThreeSegments();
        log.tiering().tieredUpTo(2);
        log.maintenance().applyRetention();
        var states = new ArrayList<String>();
        files.before(DiskCall.RENAME, "3.index", () -> states.add(state()));

        log.truncateFullyAndStartAt(20);

        assertThat(states).as("when its indexes are removed").containsExactly(" marked");
        assertThat(files.namesWith("index")).allMatch(name -> name.endsWith(".deleted"));
        assertThat(log.tiering().lastTieredOffset()).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void logThatMayLoadAsTieredRecordsThatItHasNoRemoteEpochs(boolean loadsAsTiered) {
        orders.loadsAsTiered = loadsAsTiered;

        log.truncateFullyAndStartAt(20);

        assertThat(files.names().contains(EpochCheckpoint.FILE_NAME)).isEqualTo(loadsAsTiered);
        assertThat(orders.checkpoints.logStart).isEqualTo(loadsAsTiered ? 20 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lowersTheCheckpointBeforeAndAfterATruncation(boolean isFull) {
        appendThreeSegments();
        var before = new ArrayList<Long>();
        files.before(
                DiskCall.RENAME,
                "6.log",
                () -> {
                    before.add(orders.checkpoints.recoveryPoint);
                    // A concurrent checkpoint writes the old offset.
                    orders.checkpoints.recoveryPoint = 8;
                });

        if (isFull) {
            log.truncateFullyAndStartAt(2);
        } else {
            log.truncateTo(2);
        }

        assertThat(before).containsExactly(2L);
        assertThat(orders.checkpoints.recoveryPoint).isEqualTo(2);
    }

    @Test
    void truncationAtTheEndDropsAnEpochWithoutRecords() {
        orders.append(2);
        log.assignEpoch(3, 2);
        assertThat(log.latestEpoch()).isEqualTo(3);

        assertThat(log.truncateTo(2)).isFalse();

        assertThat(log.latestEpoch()).isZero();
    }

    @Test
    void truncationKeepsCommittedTransactionsDecided() {
        new LogScript(orders).append("t1 c1 d d");

        log.truncateTo(3);

        assertThat(log.lastStableOffset()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"NO_SPACE, true", "INPUT_OUTPUT, false"})
    void interruptedTruncationFailsTheLogOrItsDirectory(DiskError error, boolean failsOnlyTheLog) {
        appendThreeSegments();
        files.fail(DiskCall.RENAME, "6.log", error);

        assertThatThrownBy(() -> log.truncateTo(2)).isInstanceOf(LogFailureException.class);

        assertThat(log.failure())
                .startsWith(failsOnlyTheLog ? "truncation" : "/data/orders-0: truncation");
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 2", "3, 2", "4, 2", "6, 5", "7, 7"})
    void safeEndIsAfterTheLastWholeBatch(long offset, long safeEnd) {
        log.appendAsFollower(batch().of("a", "b"));
        log.roll();
        log.appendAsFollower(batch().offset(4).of("c"));
        log.appendAsFollower(batch().offset(5).of("d", "e"));

        assertThat(log.endOfBatchesBefore(offset)).isEqualTo(safeEnd);
    }

    @ParameterizedTest
    @CsvSource({"1, 2 3 3", "3, 3 3", "4, 2 3", "9, ''"})
    void setsAsideExactlyTheRemovedBytes(long offset, String batchesByFile) throws IOException {
        appendThreeSegments();
        log.roll();
        ByteBuf removed = orders.contentFrom(offset);

        log.setAsideFrom(offset);

        List<byte[]> kept = files.namesWith(".damaged").stream().map(files::content).toList();
        assertThat(
                        kept.stream()
                                .map(each -> String.valueOf(each.length / BATCH_BYTES))
                                .collect(Collectors.joining(" ")))
                .isEqualTo(batchesByFile);
        assertThat(Unpooled.copiedBuffer(kept.toArray(byte[][]::new))).isEqualTo(removed);
        assertThat(log.logEndOffset()).isEqualTo(offset);
    }

    @Test
    void setsAsideEverySegmentOnceForAnOffsetBeforeTheFirst() throws IOException {
        log.truncateFullyAndStartAt(2);
        orders.appendSegments(1, 2, 3);
        files.delete("3.log");

        log.setAsideFrom(1);

        assertThat(files.namesWith(".damaged"))
                .map(files::content)
                .containsExactly(
                        ByteBufUtil.getBytes(batches(2)), ByteBufUtil.getBytes(batches(5, 6, 7)));
    }

    @Test
    void setsAsideNothingForAGap() {
        orders.append(1);
        log.maintenance().skipTo(5);

        log.setAsideFrom(3);

        assertThat(files.namesWith(".damaged")).isEmpty();
    }

    @Test
    void nearlyFullDiskDiscardsTheTail() {
        orders.append(3);
        log.maintenance().flush();
        orders.disk.capacityBytes(1_000_000);
        SimVolume volume = orders.disk.volumeOf(SimulatedLog.DIRECTORY);
        volume.addForeignBytes(volume.freeBytes() - 10_000);

        assertThat(log.setAsideFrom(1)).isTrue();

        assertThat(files.namesWith(".damaged")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"NO_SPACE, 1", "INPUT_OUTPUT, 3"})
    void onlyALackOfSpaceExcusesALostTail(DiskError error, long endOffset) {
        orders.append(3);
        orders.disk.fail(DiskCall.WRITE, path -> path.toString().endsWith(".damaged"), 1, error);

        var _ = catchThrowable(() -> log.setAsideFrom(1));

        assertThat(log.logEndOffset()).isEqualTo(endOffset);
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 6})
    void retentionSyncsTheNameOfTheFirstRemainingSegmentFirst(long startOffset) {
        orders.append(3);
        log.maintenance().flush();
        orders.appendSegments(3);
        log.reconfigure(
                log.config()
                        .with(new RetentionConfig(true, -1, (6 - startOffset) * BATCH_BYTES, 0)));

        List<String> states = statesDuring(log.maintenance()::applyRetention);

        assertThat(states)
                .filteredOn(state -> state.contains("DELETING"))
                .singleElement()
                .asString()
                .doesNotContain("unsynced");
        assertThat(states.getLast()).isEqualTo("DONE " + startOffset + ".log");
    }

    @Test
    void retentionOfFlushedSegmentsUpdatesTheInventoryFirst() throws IOException {
        appendThreeSegments();
        log.deleteRecordsBefore(3);
        var listed = new ArrayList<Long>();
        files.before(DiskCall.RENAME, "0.log", () -> listed.addAll(inventory()));

        log.maintenance().applyRetention();

        assertThat(listed).containsExactly(3L, 6L);
    }

    @Test
    void retentionSyncsNothingForASegmentNameThatIsFlushed() {
        orders.appendSegments(3, 0);
        orders.flushAndCheckpoint();
        log.deleteRecordsBefore(3);

        assertThat(files.syncsOf(log.maintenance()::applyRetention))
                .first()
                .asString()
                .contains(SegmentFiles.INVENTORY);
    }

    @Test
    void firstSegmentImpliesTheLogStartOnlyOnceTheDeletionIsDurable() {
        appendThreeSegments();
        log.deleteRecordsBefore(3);
        var implied = new ArrayList<Boolean>();

        try (var _ = Moment.observe(_ -> implied.add(log.startsAtFirstSegment()))) {
            log.maintenance().applyRetention();
        }

        assertThat(implied).containsOnly(false);
        assertThat(log.startsAtFirstSegment()).isTrue();
    }

    @Test
    void deletedSegmentLeavesNoFile() {
        appendThreeSegments();
        log.deleteRecordsBefore(6);
        log.maintenance().applyRetention();

        orders.advanceMs(RetentionConfig.FOREVER.fileDeleteDelayMs());
        orders.runTasks();

        assertThat(files.names()).noneMatch(name -> name.matches("[03]\\..*"));
    }

    @Test
    void firstInventoryOfAMigratedLogCostsNoSyncButItsUpdatesDo() throws IOException {
        appendThreeSegments();
        files.delete(SegmentFiles.INVENTORY);
        orders.restart();
        LogMaintenance maintenance = orders.log.maintenance();

        assertThat(files.syncsOf(maintenance::applyRetention)).isEmpty();
        assertThat(inventory()).containsExactly(0L, 3L, 6L);

        orders.log.roll();
        maintenance.flush();
        maintenance.applyRetention();
        assertThat(inventory()).containsExactly(0L, 3L, 6L, 9L);
        assertThat(files.unsynced()).doesNotContain(SegmentFiles.INVENTORY);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void timeIndexThatHasLostEntriesExpiresNoRecords(boolean isClosed, boolean isTiered)
            throws IOException {
        orders.append(9);
        if (isClosed) {
            orders.appendSegments(1);
        }
        orders.restart();
        files.shorten("0.timeindex", TimeIndex.ENTRY_BYTES);
        orders.restart();
        long retentionMs = SimulatedLog.START_MS - timestampOf(5);
        orders.log.reconfigure(
                log.config()
                        .with(new RetentionConfig(true, retentionMs, -1, 0))
                        .with(isTiered ? SimulatedLog.TIERED : TieringConfig.DISABLED));

        orders.log.maintenance().expireTieredRecords();
        orders.log.maintenance().applyRetention();

        assertThat(orders.log.logStartOffset()).isZero();
    }

    @Test
    void logWithOneSegmentNeedsNoInventory() {
        orders.append(1);

        log.truncateFullyAndStartAt(20);

        assertThat(files.names()).doesNotContain(SegmentFiles.INVENTORY);
    }

    @Test
    void safeEndIgnoresADamagedBaseOffset() throws IOException {
        orders.append(3);
        files.corruptByte(0, 0);

        assertThat(log.endOfBatchesBefore(1)).isEqualTo(1);
    }

    @Test
    void safeEndLeavesDamageAndGapsToTheTruncation() throws IOException {
        orders.append(3);
        log.maintenance().skipTo(9);
        assertThat(log.endOfBatchesBefore(5)).isEqualTo(5);

        files.corruptByte(2, BatchLayout.MAGIC_AT);
        assertThat(log.endOfBatchesBefore(2)).isEqualTo(2);
    }
}
