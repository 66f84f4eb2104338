package dev.odradek.log.node;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.FileSystemFlush;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.recover.LogSummary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes the logs of a directory at shutdown. A few logs are closed individually. With many, all
/// remaining data is written first and the file system is then synced once.
final class CleanShutdown {
    private static final Logger log = LoggerFactory.getLogger(CleanShutdown.class);

    private final Disk disk;
    private final FileSystemFlush fileSystem;
    private final Tasks tasks;
    private int threads;
    // The directories of the logs that did not close cleanly.
    private final Set<Path> failed = ConcurrentHashMap.newKeySet();
    private final Queue<LogSummary> summaries = new ConcurrentLinkedQueue<>();

    /// @param fileSystem flushes the file system of the log directory
    /// @param threads the number of threads for one log directory
    CleanShutdown(Disk disk, FileSystemFlush fileSystem, Tasks tasks, int threads) {
        this.disk = disk;
        this.fileSystem = fileSystem;
        this.tasks = tasks;
        this.threads = threads;
    }

    /// Closes the logs of one directory.
    ///
    /// @return whether all logs closed cleanly
    boolean close(Path directory, Collection<PartitionLog> logs) {
        List<PartitionLog> dirty = new ArrayList<>();
        for (PartitionLog each : logs) {
            if (each.maintenance().isCloseDue()) {
                dirty.add(each);
            }
        }
        if (dirty.size() >= GroupFlush.LOGS_MIN && !forceTogether(directory, dirty)) {
            threads = Math.max(threads, GroupFlush.THREADS);
        }
        inParallel(logs, this::closeOne);
        for (PartitionLog each : logs) {
            if (each.failure() != null) {
                failed.add(each.directory());
            }
        }
        return failed.isEmpty();
    }

    /// Returns the summaries of the closed logs, for the next startup.
    Collection<LogSummary> summaries() {
        return summaries;
    }

    private void closeOne(PartitionLog each) {
        each.maintenance().close();
        if (each.maintenance().isFuture()) {
            return;
        }
        try {
            LogSummary summary = each.maintenance().summary();
            if (summary != null) {
                summaries.add(summary);
            }
        } catch (IOException e) {
            log.warn(
                    "Failed to record the state of {} for a fast startup; the next startup will"
                            + " load it from its files: {}",
                    each,
                    e.toString());
        }
    }

    /// Syncs the logs with a flush of the whole file system, which leaves them nothing to sync on
    /// close.
    ///
    /// @return false if the logs must be closed individually, which reveals the ones that failed
    private boolean forceTogether(Path directory, Collection<PartitionLog> dirty) {
        try {
            // This first flush writes most of the data. It returns false unless a file system flush
            // can be trusted to report every write failure.
            if (!fileSystem.flush()) {
                return false;
            }
            inParallel(dirty, each -> each.maintenance().writeForClose());
            if (!new GroupFlush(disk, fileSystem, this::inParallel).flush(dirty)) {
                return false;
            }
            dirty.forEach(each -> each.maintenance().forcedForClose());
            return true;
        } catch (IOException e) {
            log.warn(
                    "Failed to flush the file system of {} at shutdown, flushing each log"
                            + " separately: {}",
                    directory,
                    e.toString());
            return false;
        }
    }

    private void inParallel(Collection<PartitionLog> logs, Consumer<PartitionLog> step) {
        try (WorkerPool pool = tasks.pool("log-closing", threads)) {
            for (PartitionLog each : logs) {
                pool.execute(() -> runStep(each, step));
            }
        }
    }

    private void runStep(PartitionLog each, Consumer<PartitionLog> step) {
        try {
            step.accept(each);
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            // The directory must not be marked as cleanly shut down.
            log.error(
                    "Failed to close {}; the next startup will recover its log directory: {}",
                    each,
                    e.toString());
            failed.add(each.directory());
        }
    }
}
