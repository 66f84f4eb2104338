package dev.odradek.log.node;

import dev.odradek.base.logging.BugLog;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogUpkeep;
import dev.odradek.log.PartitionLog;
import java.util.Collection;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The periodic tasks of one log directory: retention, `flush.ms`, producer expiry and checkpoints.
/// They run on the directory's workers and touch no other directory.
final class DirectoryUpkeep {
    private static final Logger log = LoggerFactory.getLogger(DirectoryUpkeep.class);
    private static final BugLog bugs = new BugLog(log);

    // Delayed until after startup, which has more urgent work.
    private static final long WATCH_DELAY_MS = 1_000;

    private final LogDirectory directory;
    private final Collection<PartitionLog> logs;
    private final LogCheckpoints checkpoints;

    /// @param logs a live view of the logs of all directories
    DirectoryUpkeep(
            LogDirectory directory, Collection<PartitionLog> logs, LogCheckpoints checkpoints) {
        this.directory = directory;
        this.logs = logs;
        this.checkpoints = checkpoints;
    }

    void start(LogDirectorySettings settings) {
        DirectoryWorkers workers = directory.workers();
        long delayMs = settings.initialDelayMs();
        workers.later(WATCH_DELAY_MS, () -> directory.fileSystem().watch());
        workers.every(
                delayMs, settings.retentionCheckMs(), () -> forEach(LogUpkeep::applyRetention));
        workers.every(delayMs, settings.flushCheckMs(), () -> forEach(LogUpkeep::flushIfOld));
        workers.every(
                settings.producerExpirationCheckMs(),
                settings.producerExpirationCheckMs(),
                () -> forEach(LogUpkeep::expireProducers));
        workers.every(
                delayMs,
                settings.recoveryPointCheckpointMs(),
                () -> checkpoints.writeRecoveryPoints(directory));
        workers.every(
                delayMs,
                settings.logStartCheckpointMs(),
                () -> checkpoints.writeLogStarts(directory));
        workers.every(
                settings.highWatermarkCheckpointMs(),
                settings.highWatermarkCheckpointMs(),
                () -> checkpoints.writeHighWatermarks(directory));
    }

    /// Applies `action` to each log in the directory. A failure in one log does not skip the
    /// others.
    private void forEach(Consumer<LogUpkeep> action) {
        for (PartitionLog each : logs) {
            try {
                if (directory.holds(each)) {
                    action.accept(each.upkeep());
                }
            } catch (LogFailureException e) {
                log.error("{}", e.toString());
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                bugs.report("running periodic maintenance on " + each.topicPartition(), bug);
            }
        }
    }
}
