package dev.odradek.log;

import static dev.odradek.log.SimulatedLog.BATCH_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Tests that a log requests every flush that it needs, and no other.
final class FlushSchedulingTest {
    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final SimulatedLogFiles files = orders.files;
    private final PartitionLog log = orders.log;
    private final LogMaintenance maintenance = log.maintenance();
    // The committable offset after each required flush.
    private final List<Long> wakeUps = new ArrayList<>();

    private void requireFlushOfEveryAppend() {
        log.reconfigure(log.config().with(new FlushConfig(1, Long.MAX_VALUE)));
        log.listeners().onRequiredFlush(() -> wakeUps.add(log.committableOffset()));
    }

    private void failNextEpochWrite() {
        files.fail(DiskCall.WRITE, EpochCheckpoint.FILE_NAME + ".tmp", DiskError.NO_SPACE);
    }

    @Test
    void requestsOneBackgroundFlushUntilItStarts() {
        orders.append(1);
        assertThat(maintenance.needsBackgroundFlush()).isTrue();
        orders.append(1);
        assertThat(orders.workers.flushRequests).isEqualTo(1);

        maintenance.flush();
        orders.append(1);
        assertThat(orders.workers.flushRequests).isEqualTo(2);
    }

    @Test
    void requestsAgainAfterABackgroundFlushWasNotNeeded() {
        orders.append(1);
        requireFlushOfEveryAppend();
        assertThat(maintenance.needsBackgroundFlush()).isFalse();

        orders.append(1);

        assertThat(orders.workers.flushRequests).isEqualTo(2);
    }

    @Test
    void requestsAgainAfterATruncationHasRemovedTheUnflushedRecords() {
        orders.append(1);
        maintenance.flush();
        orders.append(1);
        log.truncateTo(1);

        orders.append(1);

        assertThat(orders.workers.flushRequests).isEqualTo(3);
    }

    @Test
    void requestsAgainAfterAFlushHasFoundTheDiskFull() {
        orders.append(1);
        failNextEpochWrite();

        assertThatThrownBy(maintenance::flush).isInstanceOf(LogFailureException.class);

        assertThat(orders.workers.flushRequests).isEqualTo(2);
    }

    @Test
    void requestDuringAWriteIsHandedToAWorker() {
        orders.append(1);
        files.before(
                DiskCall.WRITE,
                "0.log",
                () -> {
                    SimulatedLog.onOtherThread(() -> {
                        requireFlushOfEveryAppend();
                        return true;
                    });
                    throw new IOException("the append is abandoned");
                });
        assertThatThrownBy(() -> orders.append(1)).isInstanceOf(UncheckedIOException.class);

        orders.runTasks();

        assertThat(wakeUps).containsExactly(1L);
    }

    @Test
    void onlyALowerFlushThresholdAppliesToEarlierAppends() {
        orders.append(1);
        orders.advanceMs(10);

        log.reconfigure(log.config().with(new FlushConfig(Long.MAX_VALUE, 10)));
        assertThat(log.committableOffset()).isEqualTo(1);

        requireFlushOfEveryAppend();
        assertThat(log.committableOffset()).isZero();
    }

    @Test
    void requiredFlushRepeatsForAppendsThatItHasMissed() {
        requireFlushOfEveryAppend();
        orders.append(1);
        files.before(DiskCall.FORCE, "0.log", () -> orders.append(1));
        orders.runTasks();
        assertThat(wakeUps).containsExactly(1L, 2L);

        orders.append(2);
        orders.runTasks();
        assertThat(wakeUps).containsExactly(1L, 2L, 4L);
    }

    @Test
    void requiredFlushIsRetriedAfterAPauseWhileTheDiskIsFull() {
        requireFlushOfEveryAppend();
        orders.append(1);
        failNextEpochWrite();
        orders.runTasks();
        assertThat(wakeUps).containsExactly(0L);

        orders.advanceMs(100);
        orders.runTasks();

        assertThat(wakeUps).containsExactly(0L, 1L);
    }

    @Test
    void requiredFlushEndsWithAFailedSync() {
        requireFlushOfEveryAppend();
        orders.append(1);
        files.fail(DiskCall.FORCE, "0.log", DiskError.INPUT_OUTPUT);

        orders.runTasks();

        assertThat(wakeUps).containsExactly(0L);
        assertThat(log.failure()).isNotNull();
        assertThat(orders.workers.isIdle()).isTrue();
    }

    @Test
    void tasksOfAnAbandonedLogLeaveItsDirectoryAlone() {
        requireFlushOfEveryAppend();
        orders.appendSegments(1, 1);
        maintenance.clearLater(Mark.LOST_RECORDS);
        maintenance.flush();
        orders.append(1);
        files.before(DiskCall.FORCE, "1.snapshot", maintenance::abandon);

        assertThat(files.callsOf(orders::runTasks)).last().isEqualTo("FORCE 1.snapshot");
        assertThat(orders.workers.isIdle()).isTrue();
    }

    @Test
    void requiredFlushEndsWithItsLog() {
        requireFlushOfEveryAppend();
        orders.append(1);
        maintenance.abandon();

        assertThat(files.callsOf(orders::runTasks)).isEmpty();
        assertThat(wakeUps).containsExactly(0L);
    }

    @Test
    void flushesUnflushedRecordsOnceTheIntervalHasElapsed() {
        log.reconfigure(log.config().with(new FlushConfig(Long.MAX_VALUE, 50)));
        orders.advanceMs(50);
        assertThat(files.callsOf(maintenance::flushIfIntervalElapsed)).isEmpty();
        maintenance.flush();
        orders.append(1);

        orders.advanceMs(49);
        maintenance.flushIfIntervalElapsed();
        assertThat(log.recoveryPoint()).isZero();

        orders.advanceMs(1);
        maintenance.flushIfIntervalElapsed();
        assertThat(log.recoveryPoint()).isEqualTo(1);
    }

    @Test
    void countsTheBytesSinceTheLastFlush() throws IOException {
        orders.append(3);
        maintenance.flush();
        orders.append(1);
        orders.appendSegments(1);
        assertThat(maintenance.unflushedBytes()).isEqualTo(2L * BATCH_BYTES);

        orders.restart();
        assertThat(orders.log.maintenance().unflushedBytes()).isZero();
    }

    @Test
    void requiredFlushIsRepeatedAfterAnUnexpectedException() {
        requireFlushOfEveryAppend();
        orders.append(1);
        files.before(
                DiskCall.FORCE,
                "0.log",
                () -> {
                    throw new IllegalStateException("a bug");
                });
        assertThatThrownBy(orders::runTasks).hasMessage("a bug");
        orders.append(1);

        orders.runTasks();

        assertThat(wakeUps).containsExactly(2L);
    }
}
