package dev.odradek.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests when a log start offset counts as durable, and what stands in for it on a full disk.
final class LogStartCheckpointTest {
    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final SimulatedLogFiles files = orders.files;
    private final PartitionLog log = orders.log;
    private final SimulatedLog.StoredOffsets checkpoints = orders.checkpoints;

    @BeforeEach
    void appendOneSegmentPerEpoch() {
        for (int epoch = 0; epoch < 3; epoch++) {
            log.assignEpoch(epoch, log.logEndOffset());
            orders.appendSegments(3);
        }
        orders.flushAndCheckpoint();
    }

    private ErrorCode checkpoint(long startOffset) {
        log.deleteRecordsBefore(startOffset);
        var results = new ArrayList<ErrorCode>();
        log.checkpointStartOffset(results::add);
        orders.runTasks();
        assertThat(results).hasSize(1);
        return results.getFirst();
    }

    private void failDirectory() {
        files.fail(DiskCall.WRITE, "6.log", DiskError.INPUT_OUTPUT);
        assertThatThrownBy(() -> orders.append(1)).isInstanceOf(LogFailureException.class);
    }

    private void configure(TieringConfig tiering) {
        log.reconfigure(log.config().with(tiering));
    }

    /// Deletes the first segment of a tiered log while the disk is full.
    private void markStartOffset() {
        configure(SimulatedLog.TIERED);
        checkpoints.isDiskFull = true;
        log.deleteRecordsBefore(5);
        log.maintenance().applyRetention();
        assertThat(files.namesWith("start")).containsExactly(".odradek-start-5");
    }

    @Test
    void offsetIsDurableOnceItIsCheckpointed() {
        assertThat(checkpoint(4)).isEqualTo(ErrorCode.NONE);

        assertThat(checkpoints.logStart).isEqualTo(4);
        assertThat(log.durableStartOffset()).isEqualTo(4);
    }

    @Test
    void failedDirectoryAcknowledgesNothing() {
        failDirectory();

        assertThat(checkpoint(4)).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(log.durableStartOffset()).isZero();
        assertThatThrownBy(() -> log.tiering().raiseLogStart(5))
                .isInstanceOf(LogFailureException.class);
    }

    @Test
    void closedLogAcknowledgesNothing() {
        log.maintenance().abandon();

        assertThat(checkpoint(4)).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }

    @ParameterizedTest
    @ValueSource(strings = {"during", "after", "fully"})
    void truncationLowersTheDurableOffset(String when) {
        if (when.equals("during")) {
            checkpoints.afterLogStartWrite = () -> log.truncateTo(2);
        }
        checkpoint(4);
        if (when.equals("after")) {
            log.truncateTo(2);
        } else if (when.equals("fully")) {
            log.truncateFullyAndStartAt(2);
        }

        orders.append(5);
        log.deleteRecordsBefore(6);

        assertThat(log.durableStartOffset()).isLessThanOrEqualTo(2);
    }

    @Test
    void tieredLogKeepsItsEpochsUntilTheOffsetIsCheckpointed() {
        configure(SimulatedLog.TIERED);
        checkpoints.afterLogStartWrite = () -> log.deleteRecordsBefore(7);

        assertThat(log.tiering().raiseLogStart(4)).isTrue();
        log.deleteRecordsBefore(8);

        assertThat(log.epochs().earliest()).isEqualTo(new EpochEntry(1, 4));
    }

    @Test
    void skippedCheckpointDropsNoEpoch() {
        configure(SimulatedLog.TIERED);
        failDirectory();

        assertThatThrownBy(() -> log.tiering().raiseLogStart(4))
                .isInstanceOf(LogFailureException.class);

        assertThat(log.epochs().earliest()).isEqualTo(new EpochEntry(0, 0));
    }

    @Test
    void logThatClosesBeforeItsEpochsAreWrittenReportsNoSuccess() {
        configure(SimulatedLog.TIERED);
        files.before(
                DiskCall.RENAME, EpochCheckpoint.FILE_NAME + ".tmp", log.maintenance()::abandon);

        assertThatThrownBy(() -> log.tiering().raiseLogStart(4))
                .isInstanceOf(LogFailureException.class);
    }

    @Test
    void enablingTieringCheckpointsAnOffsetAboveZero() {
        configure(SimulatedLog.TIERED);
        assertThat(orders.workers.isIdle()).isTrue();
        configure(TieringConfig.DISABLED);
        orders.runTasks();
        log.deleteRecordsBefore(4);
        assertThat(log.epochs().earliest()).isEqualTo(new EpochEntry(1, 4));
        configure(TieringConfig.DISABLED);
        assertThat(orders.workers.isIdle()).isTrue();

        configure(SimulatedLog.TIERED);
        orders.runTasks();

        assertThat(checkpoints.logStart).isEqualTo(4);
    }

    @Test
    void checkpointReplacesTheMarkOnceThereIsSpace() throws IOException {
        markStartOffset();
        orders.killAndRestart();
        orders.log.maintenance().applyRetention();
        assertThat(files.namesWith("start")).containsExactly(".odradek-start-5");

        checkpoints.isDiskFull = false;
        orders.log.maintenance().applyRetention();

        assertThat(checkpoints.logStart).isEqualTo(5);
        assertThat(files.namesWith("start")).isEmpty();
    }

    @Test
    void retentionOfALocalLogWritesNoCheckpoint() {
        log.deleteRecordsBefore(4);

        log.maintenance().applyRetention();

        assertThat(checkpoints.logStart).isZero();
    }

    @Test
    void truncationLowersTheMark() {
        markStartOffset();

        log.truncateTo(4);

        assertThat(files.namesWith("start")).containsExactly(".odradek-start-4");
    }

    @ParameterizedTest
    @CsvSource({"NO_SPACE, 2", "INPUT_OUTPUT, 3"})
    void onlyAFailedDirectoryPreventsTheDeletionOfSegments(DiskError error, int remaining) {
        configure(SimulatedLog.TIERED);
        checkpoints.isDiskFull = true;
        log.deleteRecordsBefore(4);
        files.fail(DiskCall.OPEN, ".odradek-start-4", error);

        var _ = catchThrowable(log.maintenance()::applyRetention);

        assertThat(log.segmentCount()).isEqualTo(remaining);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retentionStopsIfTheCheckpointFailsTheDirectory(boolean isMarked) {
        if (isMarked) {
            markStartOffset();
        }
        configure(SimulatedLog.TIERED);
        checkpoints.isDiskFull = false;
        checkpoints.afterLogStartWrite = this::failDirectory;
        log.deleteRecordsBefore(isMarked ? 5 : 4);
        int segments = log.segmentCount();

        assertThatThrownBy(log.maintenance()::applyRetention)
                .isInstanceOf(LogFailureException.class);

        assertThat(log.segmentCount()).isEqualTo(segments);
    }
}
