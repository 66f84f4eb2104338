package dev.odradek.log.node;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskActivity;
import dev.odradek.base.disk.ShutdownSteps;
import dev.odradek.base.disk.TimedWorker;
import dev.odradek.base.task.Tasks;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogTimers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops the background work of the logs, then closes and unlocks each directory. A directory that
/// stays stalled is skipped, and the next startup recovers it.
record LogShutdown(
        LogDirectories logs,
        List<LogDirectory> directories,
        Disk disk,
        Tasks tasks,
        LogTimers timers,
        LogDirectorySettings settings) {
    private static final Logger log = LoggerFactory.getLogger(LogShutdown.class);

    /// See [LogDirectories#close].
    void close(long brokerEpoch) {
        shutDown(directory -> closeCleanly(directory, brokerEpoch));
    }

    void abandon() {
        shutDown(this::abandonLogs);
    }

    private void shutDown(Consumer<LogDirectory> closeLogs) {
        List<DiskActivity> all =
                directories.stream().map(each -> each.health().activity()).toList();
        TimedWorker moveWorker = logs.changes().moveWorker();
        try (var steps = new ShutdownSteps(tasks)) {
            steps.run("the log cleaner", all, logs.cleaner()::close);
            steps.run("the replica moves", all, logs.moves()::close);
            steps.run("the changes to logs that are being moved", all, moveWorker::close);
            steps.run("the log timer", all, timers::close);
            for (LogDirectory directory : stalledLast()) {
                steps.run(
                        "the logs in " + directory.path() + ", which the next startup will recover",
                        List.of(directory.health().activity()),
                        () -> shutDown(directory, closeLogs));
            }
        }
    }

    private static void shutDown(LogDirectory directory, Consumer<LogDirectory> closeLogs) {
        try {
            directory.io().close();
            closeLogs.accept(directory);
        } finally {
            directory.release();
        }
    }

    private List<LogDirectory> stalledLast() {
        var order = new ArrayList<>(directories);
        List<LogDirectory> stalled =
                order.stream().filter(each -> each.health().isStalled()).toList();
        order.removeAll(stalled);
        order.addAll(stalled);
        return order;
    }

    private void closeCleanly(LogDirectory directory, long brokerEpoch) {
        if (brokerEpoch >= 0 && directory.health().failure() == null) {
            directory.markInUse();
        }
        if (directory.isMarkedClean() || directory.health().failure() != null) {
            abandonLogs(directory);
            return;
        }
        int threads = settings.threads().recovery().getAsInt();
        var stop = new CleanShutdown(disk, directory.fileSystem(), tasks, threads);
        boolean closedCleanly = stop.close(directory.path(), logs.allIn(directory));
        try {
            logs.checkpoints().writeRecoveryPoints(directory);
            logs.checkpoints().writeHighWatermarks(directory);
            logs.checkpoints().mergeJournals(directory);
            if (closedCleanly && directory.health().failure() == null) {
                directory.markClean(brokerEpoch, stop.summaries());
            }
        } catch (IOException | LogFailureException e) {
            log.error(
                    "Failed to shut down log directory {} cleanly; the next startup will"
                            + " recover it: {}",
                    directory.path(),
                    e.toString());
        }
    }

    private void abandonLogs(LogDirectory directory) {
        logs.allIn(directory).forEach(each -> each.maintenance().abandon());
    }
}
