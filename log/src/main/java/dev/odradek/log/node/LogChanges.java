package dev.odradek.log.node;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.Tasks;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogEnvironment;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates, deletes and renames logs for the metadata thread, which must not wait for a disk. Each
/// directory has a [TimedWorker] for this. A change that is late stays pending, and the caller
/// comes back for its result.
///
/// A log is not created while an earlier change of its partition is pending, because a crash must
/// not leave two directories of the same name.
///
/// Threads: one caller at a time.
public final class LogChanges {
    private static final Logger log = LoggerFactory.getLogger(LogChanges.class);
    private static final BugLog bugs = new BugLog(log);

    /// For how long a directory that has responded is trusted with new logs.
    private static final long RESPONSIVE_MS = 100;

    private final LogEnvironment environment;
    private final LogDirectories logs;
    private final DirectoryPlacement placement;
    private final Map<LogDirectory, TimedWorker> workers = new LinkedHashMap<>();
    // For partitions that move: their changes touch two directories, and must block neither.
    private final TimedWorker ofMoves;
    private final Map<LogDirectory, Long> respondedMs = new LinkedHashMap<>();
    // The last change of each partition that has not ended.
    private final Map<TopicPartition, Change> pending = new ConcurrentHashMap<>();
    private final Map<LogDirectory, Integer> pendingCreations = new ConcurrentHashMap<>();

    LogChanges(
            LogEnvironment environment,
            Tasks tasks,
            LogDirectories logs,
            DirectoryPlacement placement,
            List<LogDirectory> directories) {
        this.environment = environment;
        this.logs = logs;
        this.placement = placement;
        for (LogDirectory directory : directories) {
            workers.put(
                    directory,
                    new TimedWorker(tasks.pool("log-change", 1), directory.health()::isStalled));
        }
        this.ofMoves = new TimedWorker(tasks.pool("log-change", 1), () -> false);
    }

    /// Whether a change of the partition's log has not ended.
    public boolean isPending(TopicPartition partition) {
        return pending.containsKey(partition);
    }

    /// Whether such a change waits for a stalled directory.
    public boolean isStalled(TopicPartition partition) {
        Change change = pending.get(partition);
        return change != null && change.worker.isStalled();
    }

    /// As [LogDirectories#create(TopicPartition, Uuid, LogConfig, Uuid)], for a partition without a
    /// log or a pending change. A log without an assigned directory avoids those that are blocked.
    ///
    /// @return null if the log is not there yet; the caller tries again later
    public @Nullable PartitionLog create(
            TopicPartition partition, Uuid topicId, LogConfig config, @Nullable Uuid directoryId) {
        if (logs.future(partition) != null) {
            return run(partition, () -> logs.create(partition, topicId, config, directoryId))
                    ? logs.get(partition)
                    : null;
        }
        LogDirectory directory =
                placement.choose(
                        partition, directoryId, logs.all(), this::pendingCreations, this::responds);
        pendingCreations.merge(directory, 1, Integer::sum);
        var creation =
                new Change(
                        worker(directory),
                        partition,
                        () -> {
                            try {
                                logs.createIn(directory, partition, topicId, config);
                            } finally {
                                pendingCreations.merge(directory, -1, Integer::sum);
                            }
                        });
        return creation.await() ? logs.get(partition) : null;
    }

    /// The number of logs that were placed in a directory and do not exist yet; any thread.
    int pendingCreations(LogDirectory directory) {
        return pendingCreations.getOrDefault(directory, 0);
    }

    /// Touches the directory, which finds a stall that no other call has met yet. A creation that
    /// met it could not go elsewhere any more.
    private boolean responds(LogDirectory directory) {
        TimedWorker worker = worker(directory);
        if (worker.isBlocked()) {
            return false;
        }
        long nowMs = environment.clock().monotonicMs();
        Long lastMs = respondedMs.get(directory);
        if (lastMs != null && nowMs - lastMs < RESPONSIVE_MS) {
            return true;
        }
        respondedMs.put(directory, nowMs);
        return worker.run(() -> touch(directory));
    }

    private void touch(LogDirectory directory) {
        try {
            environment.disk().lastModifiedMs(directory.path(), environment.clock().wallMs());
        } catch (IOException e) {
            // Only the owner of a directory may set its time. An error is a response too.
            log.debug("Failed to touch {}: {}", directory.path(), e.toString());
        }
    }

    /// Runs another change of a partition's existing log.
    ///
    /// @return whether it has ended
    /// @throws LogFailureException if it has ended with that
    public boolean run(TopicPartition partition, Runnable change) {
        return new Change(worker(partition), partition, change).await();
    }

    /// Deletes logs as [LogDirectories#delete] does, and logs the failures.
    public void delete(Collection<TopicPartition> partitions) {
        runAll(partitions, "delete", logs::delete);
    }

    /// Sets logs aside as [LogDirectories#setAside] does, and logs the failures.
    public void setAside(Collection<TopicPartition> partitions) {
        runAll(partitions, "set aside", logs::setAside);
    }

    /// Waits once for each directory, however many logs there are: each change costs a flush.
    private void runAll(
            Collection<TopicPartition> partitions, String verb, Consumer<TopicPartition> action) {
        Map<TimedWorker, List<Change>> batches = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            Runnable logged =
                    () -> {
                        try {
                            action.accept(partition);
                        } catch (LogFailureException e) {
                            log.error(
                                    "Failed to {} the log of {}: {}",
                                    verb,
                                    partition,
                                    e.getMessage());
                        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                            bugs.report("trying to " + verb + " the log of " + partition, bug);
                        }
                    };
            if (isPending(partition)
                    || logs.get(partition) != null
                    || logs.future(partition) != null) {
                var change = new Change(worker(partition), partition, logged);
                batches.computeIfAbsent(change.worker, _ -> new ArrayList<>()).add(change);
            } else {
                placement.forget(partition);
            }
        }
        batches.forEach((worker, batch) -> worker.run(() -> batch.forEach(Change::run)));
    }

    /// The worker of the partition's pending change, which keeps the order, or else of its log.
    private TimedWorker worker(TopicPartition partition) {
        Change earlier = pending.get(partition);
        if (earlier != null) {
            return earlier.worker;
        }
        PartitionLog existing = logs.future(partition) == null ? logs.get(partition) : null;
        LogDirectory directory = existing == null ? null : placement.holding(existing);
        return directory == null ? ofMoves : worker(directory);
    }

    TimedWorker worker(LogDirectory directory) {
        return requireNonNull(workers.get(directory));
    }

    TimedWorker ofMoves() {
        return ofMoves;
    }

    /// A change, which is pending from its construction until it has run.
    private final class Change {
        private final TimedWorker worker;
        private final TopicPartition partition;
        private final Runnable action;
        private volatile @Nullable LogFailureException failure;

        Change(TimedWorker worker, TopicPartition partition, Runnable action) {
            this.worker = worker;
            this.partition = partition;
            this.action = action;
            pending.put(partition, this);
        }

        void run() {
            try {
                action.run();
            } catch (LogFailureException e) {
                // If it comes too late for the caller, the caller's next attempt meets it again.
                failure = e;
            } finally {
                pending.remove(partition, this);
            }
        }

        boolean await() {
            boolean ended = worker.run(this::run);
            LogFailureException thrown = failure;
            if (thrown != null) {
                throw thrown;
            }
            return ended;
        }
    }
}
