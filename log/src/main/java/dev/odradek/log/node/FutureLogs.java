package dev.odradek.log.node;

import dev.odradek.log.FlushConfig;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogEnvironment;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.log.node.LogDirectoryView.FutureLog;
import dev.odradek.log.recover.LogSummary;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.PartitionDirectoryName;
import dev.odradek.log.segment.PartitionDirectoryName.Purpose;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages future logs, the copies of logs that are being moved to another log directory, and swaps
/// each one with its source log:
///
/// | step | durable before the next step | result of a crash |
/// | --- | --- | --- |
/// | complete and close the future log | everything | both logs; copying resumes |
/// | rename the source directory to `-delete` | the name | the future log is promoted |
/// | rename the future directory to the partition's name | the name | the new log |
///
/// At most one directory has the partition's name at any time; Kafka would refuse to start with
/// two. Cleaning of the source log is paused while a future log exists. Otherwise the cleaner could
/// remove a tombstone that has not been copied yet, and the future log would keep the records that
/// the tombstone deletes.
///
/// For every change except [#forget], the caller must hold the partition's lock in
/// [PartitionLocks].
final class FutureLogs {
    private static final Logger log = LoggerFactory.getLogger(FutureLogs.class);

    private final LogEnvironment environment;
    private final LogLoading loading;
    private final PartitionRenames renames;
    private final CurrentLogs logs;
    private final Map<TopicPartition, PartitionLog> futures;

    /// @param logs the current logs, which a swap updates
    FutureLogs(
            LogEnvironment environment,
            LogLoading loading,
            PartitionRenames renames,
            CurrentLogs logs) {
        this.environment = environment;
        this.loading = loading;
        this.renames = renames;
        this.logs = logs;
        this.futures = new ConcurrentHashMap<>(loading.futures());
        futures.keySet().forEach(partition -> pauseCleaning(partition, true));
    }

    @Nullable PartitionLog get(TopicPartition partition) {
        return futures.get(partition);
    }

    Collection<PartitionLog> all() {
        return futures.values();
    }

    private void pauseCleaning(TopicPartition partition, boolean paused) {
        PartitionLog current = logs.get(partition);
        if (current != null) {
            current.maintenance().pauseCleaning(paused);
        }
    }

    /// Returns the future logs in a directory.
    List<FutureLog> inDirectory(LogDirectory directory) {
        List<FutureLog> found = new ArrayList<>();
        for (PartitionLog future : futures.values()) {
            if (directory.contains(future)) {
                PartitionLog current = logs.get(future.topicPartition());
                long end = future.logEndOffset();
                found.add(
                        new FutureLog(future, current == null ? -1 : current.logEndOffset() - end));
            }
        }
        return found;
    }

    /// Returns the config of a future log. It ignores `flush.messages`, because the future log is
    /// flushed before the swap, and deletes removed segments without delay.
    static LogConfig config(LogConfig original) {
        return original.with(new FlushConfig(Long.MAX_VALUE, original.flush().ms()))
                .with(original.retention().withFileDeleteDelayMs(0));
    }

    /// Creates an empty future log.
    PartitionLog create(PartitionLog original, LogDirectory to, CleanerOffsets cleaned)
            throws IOException {
        TopicPartition partition = original.topicPartition();
        Path path = to.path().resolve(renames.uniqueName(partition, Purpose.FUTURE));
        boolean created = false;
        original.maintenance().pauseCleaning(true);
        try {
            if (original.config().compaction().enabled()
                    || cleaned.cleanedUpTo(partition) != null) {
                cleaned.copied(original, to, 0);
            }
            PartitionLog future =
                    loading.create(
                            to, path, partition, original.topicId(), config(original.config()));
            futures.put(partition, future);
            created = true;
            return future;
        } finally {
            if (!created) {
                original.maintenance().pauseCleaning(false);
                // The next startup must not mistake the partial directory for a future log.
                renames.deleteTree(path);
            }
        }
    }

    /// Removes a future log whose directory has failed. Takes no lock.
    ///
    /// @return whether the future log was registered, in which case the caller must call
    ///   [#resumeCleaning]
    boolean forget(PartitionLog future) {
        return futures.remove(future.topicPartition(), future);
    }

    /// Resumes cleaning of a log, unless it has a future log.
    void resumeCleaning(TopicPartition partition) {
        pauseCleaning(partition, futures.containsKey(partition));
    }

    /// Abandons a future log.
    ///
    /// @return its directory, renamed for `purpose`, or null if the partition has no future log
    @Nullable Path drop(TopicPartition partition, Purpose purpose) {
        PartitionLog dropped = futures.remove(partition);
        if (dropped == null) {
            return null;
        }
        pauseCleaning(partition, false);
        return renames.closeAndRename(dropped, purpose);
    }

    /// Abandons a future log and schedules deletion of its files.
    void delete(TopicPartition partition, LogDirectory inDirectory, CleanerOffsets cleaned) {
        Path renamed = drop(partition, Purpose.DELETE);
        if (renamed != null) {
            cleaned.removed(inDirectory, partition);
            renames.deleteLater(0, renamed);
        }
    }

    /// Promotes a future log to the current log of a partition that has none.
    PartitionLog promote(PartitionLog future, LogDirectory inDirectory, LogConfig config)
            throws IOException {
        future.maintenance().close();
        PartitionLog promoted =
                renameAndReopen(future, inDirectory, config, future.maintenance().summary());
        promoted.maintenance().copyStateFrom(future);
        promoted.highWatermark(future.highWatermark());
        logs.put(promoted);
        // Remove the future log last: while it is registered, no empty log is created in its place.
        futures.remove(future.topicPartition(), future);
        log.info(
                "Promoted future log to {} in {}, completing an interrupted replica move",
                promoted,
                inDirectory.path());
        return promoted;
    }

    private PartitionLog renameAndReopen(
            PartitionLog future,
            LogDirectory inDirectory,
            LogConfig config,
            @Nullable LogSummary summary)
            throws IOException {
        Path name =
                inDirectory.path().resolve(PartitionDirectoryName.name(future.topicPartition()));
        if (environment.disk().exists(future.directory())) {
            renames.rename(future.directory(), name);
        }
        forgetHandles(name);
        return loading.reopen(inDirectory, name, future, config, Trust.CLEAN_STOP, summary);
    }

    /// Drops cached file handles under this directory, which may belong to an earlier log of the
    /// same name.
    private void forgetHandles(Path directory) throws IOException {
        for (String name : environment.disk().list(directory)) {
            environment.handles().invalidate(directory.resolve(name));
        }
    }

    /// Replaces a log with its future log. Appends are blocked meanwhile.
    ///
    /// @param copyRemainder copies the remaining records once the source log is frozen
    /// @param beforeRename writes the state that a restart during the renames needs
    /// @return the new current log: the future log, or the reopened source log if the rename failed
    /// @throws LogFailureException if the swap failed; either the source log is unchanged or its
    ///   directory has failed
    PartitionLog swap(
            PartitionLog original,
            LogDirectory from,
            PartitionLog future,
            LogDirectory to,
            Runnable copyRemainder,
            Runnable beforeRename) {
        LogSummary summary;
        boolean ready = false;
        original.maintenance().freeze(true);
        try {
            copyRemainder.run();
            if (future.logStartOffset() > original.logStartOffset()) {
                throw new LogFailureException(
                        future.directory(),
                        "the future log starts after the log start offset of the source log",
                        null);
            }
            future.highWatermark(original.highWatermark());
            future.deleteRecordsBefore(original.logStartOffset());
            future.maintenance().copyStateFrom(original);
            beforeRename.run();
            future.maintenance().close();
            summary = future.maintenance().summary();
            ready = true;
        } catch (IOException e) {
            to.handleIoError("failed to inspect " + future.directory(), e);
            throw new LogFailureException(
                    future.directory(), "failed to inspect the future log", e);
        } finally {
            if (!ready) {
                original.maintenance().freeze(false);
            }
        }
        LogMoment.MOVE_SWAPPING.reach();
        return rename(original, from, future, to, summary);
    }

    private PartitionLog rename(
            PartitionLog original,
            LogDirectory from,
            PartitionLog future,
            LogDirectory to,
            @Nullable LogSummary summary) {
        TopicPartition partition = original.topicPartition();
        Path old = original.directory();
        Path deleteDirectory = old.resolveSibling(renames.uniqueName(partition, Purpose.DELETE));
        LogDirectory blamedDirectory = from;
        // From here on, reads find no file and wait for the replacement log.
        original.maintenance().abandon();
        try {
            renames.rename(old, deleteDirectory);
            blamedDirectory = to;
            LogMoment.MOVE_SOURCE_RENAMED.reach();
            PartitionLog swapped = renameAndReopen(future, to, original.config(), summary);
            install(swapped, original);
            renames.deleteLater(original.config().retention().fileDeleteDelayMs(), deleteDirectory);
            LogMoment.MOVE_SWAPPED.reach();
            return swapped;
        } catch (IOException e) {
            log.error(
                    "Failed to replace {} in {} with its future log in {}; rolling back the"
                            + " move: {}",
                    partition,
                    from.path(),
                    to.path(),
                    e.toString());
            blamedDirectory.handleIoError("failed to move a replica to another log directory", e);
            return rollBack(original, from, deleteDirectory, future, to);
        }
    }

    private void install(PartitionLog opened, PartitionLog original) {
        TopicPartition partition = original.topicPartition();
        opened.maintenance().copyStateFrom(original);
        opened.highWatermark(original.highWatermark());
        futures.remove(partition);
        logs.put(opened);
    }

    private PartitionLog rollBack(
            PartitionLog original,
            LogDirectory from,
            Path deleteDirectory,
            PartitionLog future,
            LogDirectory to) {
        TopicPartition partition = original.topicPartition();
        Path name = to.path().resolve(PartitionDirectoryName.name(partition));
        try {
            if (environment.disk().exists(name)) {
                renames.rename(name, future.directory());
            }
        } catch (IOException e) {
            to.handleIoError("failed to roll back a replica move", e);
        }
        Path old = original.directory();
        try {
            if (environment.disk().exists(deleteDirectory)) {
                renames.rename(deleteDirectory, old);
            }
            forgetHandles(old);
            PartitionLog reopened =
                    loading.reopen(from, old, original, original.config(), Trust.PAGE_CACHE, null);
            // Flush, because the reopened log does not know which of its records were waiting for a
            // flush.
            reopened.maintenance().flush();
            install(reopened, original);
            discard(future);
            return reopened;
        } catch (IOException | LogFailureException e) {
            // Fail the log directory whatever the error was. The log was closed without a flush, so
            // the directory must not be marked as cleanly shut down.
            from.health().failed("failed to roll back the replica move of " + partition + ": " + e);
            throw new LogFailureException(old, "failed to reopen the log", e);
        }
    }

    /// Deletes the remains of a future log whose swap failed.
    private void discard(PartitionLog future) {
        try {
            Path dropped = renames.closeAndRename(future, Purpose.DELETE);
            renames.deleteLater(0, dropped);
        } catch (LogFailureException e) {
            log.warn(
                    "Failed to delete the future log {} of a failed replica move; the next"
                            + " startup will retry the move: {}",
                    future.directory(),
                    e.toString());
        }
    }
}
