package dev.odradek.log.node;

import dev.odradek.base.logging.BugLog;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogMaintenance;
import dev.odradek.log.PartitionLog;
import java.util.Collection;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The periodic tasks of one log directory: retention, `flush.ms`, producer expiry and checkpoints.
/// They run on the directory's workers and touch no other directory.
final class DirectoryMaintenance {
    private static final Logger log = LoggerFactory.getLogger(DirectoryMaintenance.class);
    private static final BugLog bugs = new BugLog(log);

    // The delay before the file system is watched for write errors. Startup has more urgent work.
    private static final long WATCH_DELAY_MS = 1_000;

    private final LogDirectory directory;
    private final Collection<PartitionLog> logs;
    private final LogCheckpoints checkpoints;

    /// @param logs a live view of the logs of all directories
    DirectoryMaintenance(
            LogDirectory directory, Collection<PartitionLog> logs, LogCheckpoints checkpoints) {
        this.directory = directory;
        this.logs = logs;
        this.checkpoints = checkpoints;
    }

    void start(LogDirectorySettings settings) {
        long delayMs = settings.initialDelayMs();
        directory.io().schedule(WATCH_DELAY_MS, () -> directory.fileSystem().watch());
        repeat(delayMs, settings.retentionCheckMs(), this::applyRetention);
        repeat(
                delayMs,
                settings.flushCheckMs(),
                () -> forEach(LogMaintenance::flushIfIntervalElapsed));
        repeat(
                settings.producerExpirationCheckMs(),
                settings.producerExpirationCheckMs(),
                () -> forEach(LogMaintenance::expireProducers));
        repeat(
                delayMs,
                settings.recoveryPointCheckpointMs(),
                () -> checkpoints.writeRecoveryPoints(directory));
        repeat(
                delayMs,
                settings.logStartCheckpointMs(),
                () -> checkpoints.writeLogStarts(directory));
        repeat(
                settings.highWatermarkCheckpointMs(),
                settings.highWatermarkCheckpointMs(),
                () -> {
                    try {
                        checkpoints.writeHighWatermarks(directory);
                    } finally {
                        checkpoints.mergeJournals(directory);
                    }
                });
    }

    /// Runs `task` with `intervalMs` between the end of one run and the start of the next.
    ///
    /// @param intervalMs positive; `Long.MAX_VALUE` disables the task
    private void repeat(long initialDelayMs, long intervalMs, Runnable task) {
        if (intervalMs != Long.MAX_VALUE) {
            Runnable repeating =
                    () -> {
                        try {
                            task.run();
                        } finally {
                            repeat(intervalMs, intervalMs, task);
                        }
                    };
            directory.io().schedule(Math.max(1, initialDelayMs), repeating);
        }
    }

    private void applyRetention() {
        // A tiered log checkpoints its start offset before it deletes segments. Advancing all start
        // offsets first lets one write of the checkpoint cover them.
        forEach(LogMaintenance::expireTieredRecords);
        forEach(LogMaintenance::applyRetention);
    }

    /// Applies `action` to each log in the directory. A failure in one log does not skip the
    /// others.
    private void forEach(Consumer<LogMaintenance> action) {
        for (PartitionLog each : logs) {
            try {
                if (directory.contains(each)) {
                    action.accept(each.maintenance());
                }
            } catch (LogFailureException e) {
                log.error("{}", e.toString());
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                bugs.report("running periodic maintenance on " + each.topicPartition(), bug);
            }
        }
    }
}
