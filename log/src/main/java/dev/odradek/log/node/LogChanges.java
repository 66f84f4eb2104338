package dev.odradek.log.node;

import dev.odradek.base.disk.TimedWorker;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.Tasks;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogEnvironment;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.segment.PartitionDirectoryName;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates, deletes and renames logs for the metadata thread, which must not block on a disk. Each
/// directory has a [TimedWorker] for this. A change that times out stays pending, and the caller
/// polls for its result.
///
/// A log is not created while an earlier change of its partition is pending, because a crash must
/// not leave two directories of the same name.
///
/// Not thread-safe: only one thread may call it at a time.
public final class LogChanges {
    private static final Logger log = LoggerFactory.getLogger(LogChanges.class);
    private static final BugLog bugs = new BugLog(log);

    /// How long a directory counts as responsive after a probe.
    private static final long RESPONSIVE_MS = 100;

    private final LogEnvironment environment;
    private final LogDirectories logs;
    private final DirectoryPlacement placement;
    // The worker for partitions that are being moved between log directories. Such a change touches
    // two directories, so it must not occupy the worker of either.
    private final TimedWorker moveWorker;
    private final Map<LogDirectory, Long> respondedMs = new LinkedHashMap<>();
    // The last unfinished change of each partition.
    private final Map<TopicPartition, Change> pending = new ConcurrentHashMap<>();
    private final Map<LogDirectory, Integer> pendingCreations = new ConcurrentHashMap<>();

    LogChanges(
            LogEnvironment environment,
            Tasks tasks,
            LogDirectories logs,
            DirectoryPlacement placement) {
        this.environment = environment;
        this.logs = logs;
        this.placement = placement;

        this.moveWorker =
                new TimedWorker(environment.clock(), tasks.pool("log-change", 1), () -> false);
    }

    /// Whether a change to the partition's log is unfinished.
    public boolean isPending(TopicPartition partition) {
        return pending.containsKey(partition);
    }

    /// Whether the partition's pending change is waiting for a stalled directory.
    public boolean isStalled(TopicPartition partition) {
        Change change = pending.get(partition);
        return change != null && change.worker.isStalled();
    }

    /// Like [LogDirectories#create(TopicPartition, Uuid, LogConfig, Uuid)], for a partition without
    /// a log or a pending change. A log without an assigned directory avoids blocked directories,
    /// and is placed again if its directory fails.
    ///
    /// @return null if the log does not exist yet; the caller retries later
    public @Nullable PartitionLog create(
            TopicPartition partition, Uuid topicId, LogConfig config, @Nullable Uuid directoryId) {
        if (logs.future(partition) != null) {
            return run(partition, () -> logs.create(partition, topicId, config, directoryId))
                    ? logs.get(partition)
                    : null;
        }
        LogDirectory directory =
                placement.choose(partition, directoryId, logs::countIn, this::isResponsive);
        pendingCreations.merge(directory, 1, Integer::sum);
        var creation =
                new Change(
                        directory.io().changes(),
                        partition,
                        () -> {
                            try {
                                logs.createIn(directory, partition, topicId, config);
                            } finally {
                                pendingCreations.merge(directory, -1, Integer::sum);
                            }
                        });
        try {
            return creation.await() ? logs.get(partition) : null;
        } catch (LogFailureException e) {
            if (directoryId != null || !mayPlaceAgain(partition, directory)) {
                throw e;
            }
            return create(partition, topicId, config, null);
        }
    }

    /// Whether a directory has failed without a trace of the log, and another one is online. A
    /// partition that is in two directories would prevent the next startup.
    private boolean mayPlaceAgain(TopicPartition partition, LogDirectory directory) {
        if (directory.health().failure() == null || placement.online().isEmpty()) {
            return false;
        }
        Path path = directory.path().resolve(PartitionDirectoryName.name(partition));
        var isAbsent = new AtomicBoolean();
        return directory.io().changes().run(() -> isAbsent.set(!environment.disk().exists(path)))
                && isAbsent.get();
    }

    /// Returns the number of logs that were placed in a directory but do not exist yet. May be
    /// called from any thread.
    int pendingCreations(LogDirectory directory) {
        return pendingCreations.getOrDefault(directory, 0);
    }

    /// Probes the directory, to detect a stall that no other call has hit yet. The probe comes
    /// first because a log whose creation is stuck in a stalled directory can no longer be placed
    /// elsewhere.
    private boolean isResponsive(LogDirectory directory) {
        TimedWorker worker = directory.io().changes();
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
            // This fails if the process does not own the directory. That is harmless, because an
            // error also shows that the disk responds.
            log.debug("Failed to touch {}: {}", directory.path(), e.toString());
        }
    }

    /// Runs any other change to a partition's existing log.
    ///
    /// @return whether the change has finished
    /// @throws LogFailureException if the change failed
    public boolean run(TopicPartition partition, Runnable change) {
        return new Change(worker(partition), partition, change).await();
    }

    /// Deletes logs as [LogDirectories#delete] does, and logs any failures.
    public void delete(Collection<TopicPartition> partitions) {
        runAll(partitions, "delete", logs::delete);
    }

    /// Marks logs as stray as [LogDirectories#markStray] does, and logs any failures.
    public void markStray(Collection<TopicPartition> partitions) {
        runAll(partitions, "rename", logs::markStray);
    }

    /// Runs the changes in one batch per directory. The caller waits once per batch rather than
    /// once per change, because each change requires a flush.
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
                placement.removePreference(partition);
            }
        }
        batches.forEach((worker, batch) -> worker.run(() -> batch.forEach(Change::run)));
    }

    /// Returns the worker for the next change of a partition. If a change is pending, its worker is
    /// reused, so that changes run in order. Otherwise it is the worker of the log's directory, or
    /// `moveWorker` if the partition has a future log or no log.
    private TimedWorker worker(TopicPartition partition) {
        Change earlier = pending.get(partition);
        if (earlier != null) {
            return earlier.worker;
        }
        PartitionLog existing = logs.future(partition) == null ? logs.get(partition) : null;
        return existing == null ? moveWorker : existing.io().changes();
    }

    TimedWorker moveWorker() {
        return moveWorker;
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
                // If the caller has already timed out, its next attempt hits the same failure.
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
