package dev.odradek.log.node;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.FileSystemFlush;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.PendingFlush;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Flushes many logs of one directory with a single flush of their file system. A second flush is
/// needed if leader epochs are written, because a replacement file must be durable before it is
/// renamed.
///
/// Used by one calling thread. The per-log steps run on the threads that the [StepRunner] chooses.
final class GroupFlush {
    /// The minimum number of logs for which one flush of the file system is cheaper than one flush
    /// per log.
    static final int LOGS_MIN = 16;

    /// The number of concurrent flushes when logs are flushed individually. A device serves them
    /// all with one flush of its cache.
    static final int THREADS = 16;

    private final Disk disk;
    private final FileSystemFlush fileSystem;
    private final StepRunner runner;
    private final Map<PartitionLog, PendingFlush> pending = new ConcurrentHashMap<>();

    /// Applies a step to each of many logs.
    @FunctionalInterface
    interface StepRunner {
        /// Returns when the step has run for all logs.
        void forEach(Collection<PartitionLog> logs, Consumer<PartitionLog> step);
    }

    private interface Step {
        void apply(PartitionLog log) throws IOException;
    }

    /// @param fileSystem the file system that holds the logs
    GroupFlush(Disk disk, FileSystemFlush fileSystem, StepRunner runner) {
        this.disk = disk;
        this.fileSystem = fileSystem;
        this.runner = runner;
    }

    /// Flushes the logs up to their current end. May be called only once.
    ///
    /// @return false if durability is not guaranteed, in which case each log must be flushed
    ///   individually
    /// @throws IOException if a per-log step, such as writing the leader epochs, failed; each log
    ///   must then be flushed individually too
    boolean flush(Collection<PartitionLog> logs) throws IOException {
        applyToAll(logs, this::begin);
        if (!fileSystem.flush()) {
            return false;
        }
        List<PartitionLog> withEpochs = logs.stream().filter(this::hasEpochs).toList();
        if (!withEpochs.isEmpty()) {
            applyToAll(
                    withEpochs, each -> Objects.requireNonNull(pending.get(each)).commitEpochs());
            if (!fileSystem.flush()) {
                // Only the renames have happened since the first flush, so syncing the directories
                // is enough.
                applyToAll(withEpochs, each -> disk.syncDirectory(each.directory()));
            }
        }
        for (PartitionLog log : logs) {
            if (pending.get(log) instanceof PendingFlush flush) {
                flush.complete();
            }
        }
        return true;
    }

    private boolean hasEpochs(PartitionLog log) {
        PendingFlush flush = pending.get(log);
        return flush != null && flush.hasEpochs();
    }

    private void applyToAll(Collection<PartitionLog> logs, Step step) throws IOException {
        var done = new AtomicInteger();
        var failure = new AtomicReference<@Nullable IOException>();
        runner.forEach(
                logs,
                each -> {
                    try {
                        step.apply(each);
                        done.incrementAndGet();
                    } catch (IOException e) {
                        failure.compareAndSet(null, e);
                    }
                });
        IOException first = failure.get();
        if (first != null) {
            throw first;
        }
        if (done.get() != logs.size()) {
            throw new IOException("not all logs could be flushed");
        }
    }

    private void begin(PartitionLog each) throws IOException {
        if (each.maintenance().hasUnflushedFromEarlierProcess()) {
            // Flush this log individually, because a writeback failure from before this process
            // started can only be detected on the log's own files.
            try {
                each.maintenance().flush();
            } catch (LogFailureException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        PendingFlush flush = each.maintenance().beginFlush();
        if (flush != null) {
            pending.put(each, flush);
        }
    }
}
