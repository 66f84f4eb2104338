package dev.odradek.log;

import static dev.odradek.log.SimulatedLog.batchAt;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.odradek.base.check.Moment;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.checkpoint.Marks;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which files a flush, a roll and a close make durable, and which syncs they avoid.
final class FlushDurabilityTest {
    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final SimulatedLogFiles files = orders.files;

    private LogMaintenance maintenance() {
        return orders.log.maintenance();
    }

    @Test
    void flushSyncsTheDirectoryOnlyForANewSegment() {
        orders.append(1);
        maintenance().flush();
        orders.append(1);
        assertThat(files.syncsOf(maintenance()::flush)).containsExactly("FORCE 0.log");

        orders.appendSegments(1);
        maintenance().flush();
        assertThat(files.unsyncedNames()).isEmpty();
    }

    @Test
    void rollIsFollowedByAFlushOfTheClosedSegment() {
        orders.appendSegments(2, 2, 0);

        orders.runTasks();

        assertThat(files.unsynced()).isEmpty();
        assertThat(files.namesWith("rolled")).containsExactly(".odradek-rolled-4");
        assertThat(files.names()).contains("2.snapshot", "4.snapshot", SegmentFiles.INVENTORY);
    }

    @Test
    void frozenLogKeepsItsRollMark() {
        orders.appendSegments(2, 0);
        maintenance().freeze(true);

        orders.runTasks();

        assertThat(files.namesWith("rolled")).containsExactly(".odradek-rolled-0");
    }

    @Test
    void onlyTheFirstRollWaitsForTheDisk() {
        orders.append(1);
        orders.log.roll();
        assertThat(files.unsyncedNames()).doesNotContain("0.log", ".odradek-rolled-0");
        orders.append(1);

        assertThat(files.syncsOf(orders.log::roll)).isEmpty();
    }

    @Test
    void compactedLogSyncsEachSegmentBeforeItCreatesTheNext() {
        orders.compact();

        orders.appendSegments(1, 1, 0);

        assertThat(files.unsynced()).doesNotContain("0.log", "1.log");
        assertThat(files.namesWith("rolled")).isEmpty();
    }

    @Test
    void emptyFirstSegmentIsDurableBeforeTheSecondExists() {
        orders.compact();

        maintenance().skipTo(5);

        assertThat(files.unsyncedNames()).doesNotContain("0.log");
    }

    @Test
    void truncationDoesNotWaitForAFlushInProgress() throws IOException {
        orders.appendSegments(2, 2);
        orders.killAndRestart();
        var isFirst = new AtomicBoolean(true);

        try (var _ =
                Moment.observe(moment -> {
                    if (moment.equals(LogMoment.INHERITED_WRITES_REPEATING)
                            && isFirst.getAndSet(false)) {
                        SimulatedLog.onOtherThread(() -> orders.log.truncateTo(1));
                    }
                })) {
            maintenance().flush();
        }

        assertThat(orders.log.recoveryPoint()).isEqualTo(1);
    }

    @Test
    void concurrentFlushesShareOneSync() throws IOException {
        orders.append(2);
        orders.killAndRestart();
        var isFirst = new AtomicBoolean(true);
        var others = new ArrayList<CompletableFuture<Long>>();

        try (var _ =
                Moment.observe(_ -> {
                    if (isFirst.getAndSet(false)) {
                        others.add(
                                SimulatedLog.startUntilBlocked(() -> {
                                    maintenance().flush();
                                    return orders.log.recoveryPoint();
                                }));
                    }
                })) {
            List<String> syncs =
                    files.syncsOf(() -> {
                        maintenance().flush();
                        assertThat(others.getFirst().join()).isEqualTo(2);
                    });

            assertThat(syncs).containsOnlyOnce("FORCE 0.log");
        }
    }

    @Test
    void failedRewriteReleasesItsFile() throws IOException {
        orders.append(2);
        orders.killAndRestart();
        files.fail(DiskCall.WRITE, "0.log", DiskError.INPUT_OUTPUT);

        assertThatThrownBy(maintenance()::flush).isInstanceOf(LogFailureException.class);

        orders.handles.close();
        assertThat(orders.disk.openFiles()).isEmpty();
    }

    @Test
    void compactedLogSyncsOnlyWhatIsUnflushedAtARoll() {
        orders.compact();
        orders.append(1);
        maintenance().flush();
        assertThat(files.syncsOf(orders.log::roll)).isEmpty();
        orders.runTasks();
        orders.append(1);

        assertThat(files.syncsOf(orders.log::roll)).containsExactly("FORCE 1.log");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noFlushSucceedsAfterAFailedSync(boolean failsInRoll) {
        orders.compact();
        orders.append(1);
        files.fail(DiskCall.FORCE, "0.log", DiskError.INPUT_OUTPUT);
        assertThatThrownBy(failsInRoll ? orders.log::roll : maintenance()::flush)
                .isInstanceOf(LogFailureException.class);

        assertThatThrownBy(maintenance()::flush)
                .isInstanceOf(LogFailureException.class)
                .rootCause()
                .hasMessageContaining("Input/output error");
        assertThat(orders.log.recoveryPoint()).isZero();
    }

    @Test
    void flushFailsIfASegmentIsMissing() throws IOException {
        orders.append(1);
        orders.handles.close();
        files.delete("0.log");

        assertThatThrownBy(maintenance()::flush).isInstanceOf(LogFailureException.class);
    }

    @Test
    void flushOfADeletedPartitionIsNoError() {
        orders.append(1);
        files.before(
                DiskCall.FORCE,
                "0.log",
                () -> {
                    maintenance().abandon();
                    orders.disk.mount().deleteTree(SimulatedLog.DIRECTORY);
                });

        maintenance().flush();

        assertThat(orders.log.failure()).isNull();
    }

    @Test
    void abandonedLogWritesNoEpochs() {
        orders.append(1);
        files.before(DiskCall.FORCE, "0.log", maintenance()::abandon);

        maintenance().flush();

        assertThat(files.names()).doesNotContain(EpochCheckpoint.FILE_NAME);
    }

    @Test
    void pendingFlushInstallsItsEpochs() throws IOException {
        orders.append(batchAt(0, 3));

        requireNonNull(maintenance().beginFlush()).commitEpochs();

        assertThat(files.content(EpochCheckpoint.FILE_NAME))
                .isEqualTo(EpochCheckpoint.encode(List.of(new EpochEntry(3, 0))));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "3, 2"})
    void checkpointStaysInTheSegmentWhoseIndexesRecoveryHasRebuilt(long stored, long expected)
            throws IOException {
        orders.append(3);
        maintenance().flush();
        orders.checkpoints.recoveryPoint = stored;

        orders.killAndRestart();

        assertThat(orders.log.checkpointOffset()).isEqualTo(expected);
    }

    /// The seed determines which sectors the failed write-back loses.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void flushRepeatsTheWritesOfAnEarlierProcess(long seed) throws IOException {
        try (var crashed = new SimulatedLog(seed)) {
            crashed.appendSegments(9, 9);
            crashed.killAndRestart();
            crashed.disk.failWriteBack();
            for (String name : crashed.files.names()) {
                // The error is reported once, and not to the flush.
                try (DiskFile file =
                        crashed.disk.mount().open(crashed.files.path(name), Disk.Access.READ)) {
                    var _ = catchThrowable(() -> file.force(true));
                }
            }
            crashed.handles.close();

            crashed.log.maintenance().flush();

            assertThat(crashed.files.unsynced()).allMatch(name -> name.endsWith(".snapshot"));
        }
    }

    @Test
    void flushRepeatsNoWriteOfThisProcess() {
        orders.append(1);

        assertThat(files.callsOf(maintenance()::flush))
                .doesNotContain("WRITE 0.log", "WRITE partition.metadata");
    }

    @Test
    void inheritedDataEndsWithTheFirstFlush() throws IOException {
        orders.killAndRestart();
        assertThat(maintenance().hasUnflushedFromEarlierProcess()).as("the topic ID").isTrue();
        orders.append(2);
        orders.flushAndCheckpoint();
        assertThat(maintenance().hasUnflushedFromEarlierProcess()).isFalse();

        orders.killAndRestart();
        assertThat(maintenance().hasUnflushedFromEarlierProcess()).as("the last record").isTrue();
        maintenance().flush();
        orders.append(1);
        assertThat(maintenance().hasUnflushedFromEarlierProcess()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordsThatReplaceTruncatedOnesAreNotInherited(boolean truncatesFully) throws IOException {
        orders.append(3);
        orders.killAndRestart();
        if (truncatesFully) {
            orders.log.truncateFullyAndStartAt(1);
        } else {
            orders.log.truncateTo(1);
        }

        orders.append(1);

        assertThat(maintenance().hasUnflushedFromEarlierProcess()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closeMakesEverythingDurable(boolean isFlushed) {
        new LogScript(orders).append("d t1 a1 d");
        if (isFlushed) {
            maintenance().flush();
        }
        assertThat(maintenance().isCloseDue()).isTrue();

        maintenance().close();

        assertThat(files.unsynced()).isEmpty();
        assertThat(orders.log.checkpointOffset()).isEqualTo(4);
    }

    @Test
    void closeWritesTheEpochsThatChangedAfterTheLastFlush() {
        orders.append(batchAt(0, 1));
        orders.append(batchAt(1, 2));
        maintenance().flush();
        orders.log.deleteRecordsBefore(1);

        maintenance().close();

        assertThat(files.content(EpochCheckpoint.FILE_NAME))
                .isEqualTo(EpochCheckpoint.encode(List.of(new EpochEntry(2, 1))));
    }

    @Test
    void closeSyncsNothingAfterAFlushOfTheFileSystem() throws IOException {
        new LogScript(orders).append("d t1 a1 d");
        maintenance().writeForClose();
        PendingFlush flush = requireNonNull(maintenance().beginFlush());
        flush.commitEpochs();
        orders.disk.syncFromOtherProcess();
        flush.complete();
        maintenance().forcedForClose();

        assertThat(maintenance().isCloseDue()).isFalse();
        assertThat(files.syncsOf(maintenance()::close)).isEmpty();
        assertThat(files.unsynced()).isEmpty();
    }

    @Test
    void clearsAMarkInTheBackground() throws IOException {
        new Marks(orders.disk.mount(), SimulatedLog.DIRECTORY).set(Mark.LOST_RECORDS);

        maintenance().clearLater(Mark.LOST_RECORDS);
        orders.runTasks();

        assertThat(files.names()).doesNotContain(Mark.LOST_RECORDS.fileName());
    }

    @Test
    void markThatCannotBeClearedFailsNothing() {
        files.fail(DiskCall.DELETE, Mark.LOST_RECORDS.fileName(), DiskError.INPUT_OUTPUT);

        maintenance().clearLater(Mark.LOST_RECORDS);
        orders.runTasks();

        assertThat(orders.log.failure()).isNull();
    }
}
