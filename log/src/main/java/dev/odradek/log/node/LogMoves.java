package dev.odradek.log.node;

import dev.odradek.base.time.Clock;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogTimers;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.compact.Throttle;
import dev.odradek.log.segment.PartitionDirectoryName.Purpose;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves live logs between log directories (KIP-113): starts, resumes and cancels moves, and swaps
/// in the future log.
///
/// A move survives a restart: a future log found at startup is resumed once its source log is in
/// use again; see [#resume]. If the source log has ever been compacted, copying then starts over,
/// because a process that did not see the future log may have removed records that the future log
/// still needs.
///
/// Thread-safe. A partition's log and its future log change only under the partition's lock in
/// [PartitionLocks].
public final class LogMoves {
    private static final Logger log = LoggerFactory.getLogger(LogMoves.class);

    private static final long PAUSE_MS_MAX = 1_000;
    private static final int NAME_LENGTH_MAX = 255;
    // The suffix of a future log's directory name: a dot, 32 hexadecimal digits and "-future".
    private static final int FUTURE_SUFFIX_LENGTH = 1 + 32 + "-future".length();

    private final LogDirectories directories;
    private final DirectoryPlacement placement;
    private final FutureLogs futures;
    private final CleanerOffsets cleanerOffsets;
    private final LogCheckpoints checkpoints;
    private final Clock clock;
    private final LogTimers timers;
    private final MoveQueue queue;
    private final Throttle throttle = new Throttle(Double.MAX_VALUE);
    private final Throttle pace = new Throttle(Double.MAX_VALUE);
    private final Map<TopicPartition, LogMove> moves = new ConcurrentHashMap<>();
    private volatile @Nullable ReplicaMoveHandler handler;
    private volatile boolean pacesAll;

    LogMoves(
            LogDirectories directories,
            DirectoryPlacement placement,
            FutureLogs futures,
            CleanerOffsets cleanerOffsets,
            LogCheckpoints checkpoints,
            Clock clock,
            LogTimers timers,
            MoveQueue queue) {
        this.directories = directories;
        this.placement = placement;
        this.futures = futures;
        this.cleanerOffsets = cleanerOffsets;
        this.checkpoints = checkpoints;
        this.clock = clock;
        this.timers = timers;
        this.queue = queue;
    }

    // --- Broker API ------------------------------------------------------------------------------

    /// Sets the handler that coordinates moves with the broker. Must be called before the first
    /// move.
    public void handler(ReplicaMoveHandler moveHandler) {
        handler = moveHandler;
    }

    /// Sets the number of logs copied concurrently and their combined rate in bytes per second.
    public void limits(int threadCount, double bytesPerSecond) {
        queue.threads(threadCount);
        throttle.bytesPerSecond(bytesPerSecond);
    }

    /// Sets the balancer's pace: the combined rate, in bytes per second, at which paced moves gain
    /// on their source logs.
    ///
    /// @param all whether to pace every move; a move that has been paced stays so
    public void pace(boolean all, double bytesPerSecond) {
        pace.bytesPerSecond(bytesPerSecond);
        pacesAll = all;
    }

    /// Whether the name of the partition's future log would be too long for a file system.
    public static boolean isNameTooLong(TopicPartition partition) {
        String name = partition.topic() + "-" + partition.partition();
        return name.length() + FUTURE_SUFFIX_LENGTH > NAME_LENGTH_MAX;
    }

    /// Checks whether a directory can be the destination of a replica move.
    ///
    /// @param destination the absolute path, as given by the client
    /// @return NONE, LOG_DIR_NOT_FOUND, KAFKA_STORAGE_ERROR, or INVALID_REPLICA_ASSIGNMENT for a
    ///   cordoned directory
    public ErrorCode validateDestination(String destination) {
        return placement.validateDestination(destination);
    }

    /// Records the preferred directory of a log, in case the log is created later.
    ///
    /// @param destination a directory accepted by [#validateDestination]
    public void prefer(TopicPartition partition, String destination) {
        placement.prefer(partition, Path.of(destination));
    }

    /// Like [#prefer], but keeps an existing preference.
    public void preferUnlessPreferred(TopicPartition partition, Path destination) {
        placement.preferUnlessPreferred(partition, destination);
    }

    /// Starts moving a log, and cancels any move of it to another destination. Does nothing more if
    /// the log is already in, or moving to, the destination. Source: Kafka 4.3.1
    /// ReplicaManager.alterReplicaLogDirs.
    ///
    /// @param destination a directory accepted by [#validateDestination]
    /// @return NONE, or KAFKA_STORAGE_ERROR if the move cannot start, for example while any
    ///   directory is offline
    public ErrorCode move(TopicPartition partition, String destination) {
        return moveIf(partition, destination, () -> true);
    }

    /// Validates and starts a move that yields to all others: does nothing if `source` is already
    /// moving, or has been moved or deleted.
    ///
    /// @return the error that AlterReplicaLogDirs would return
    public ErrorCode moveUnlessMoving(PartitionLog source, String destination) {
        TopicPartition partition = source.topicPartition();
        ErrorCode error =
                isNameTooLong(partition)
                        ? ErrorCode.INVALID_TOPIC_EXCEPTION
                        : validateDestination(destination);
        if (error != ErrorCode.NONE) {
            return error;
        }
        return moveIf(
                partition,
                destination,
                () -> source.equals(directories.get(partition)) && futures.get(partition) == null);
    }

    /// @param condition evaluated under the partition's lock
    private ErrorCode moveIf(
            TopicPartition partition, String destination, BooleanSupplier condition) {
        try {
            checkNotStalled(partition, Path.of(destination));
            try (var _ = directories.lock(partition)) {
                if (condition.getAsBoolean()) {
                    begin(partition, Path.of(destination));
                }
            }
            return ErrorCode.NONE;
        } catch (LogFailureException e) {
            log.warn(
                    "Failed to start moving {} to {}, returning KAFKA_STORAGE_ERROR: {}",
                    partition,
                    destination,
                    e.toString());
            return ErrorCode.KAFKA_STORAGE_ERROR;
        }
    }

    private void checkNotStalled(TopicPartition partition, Path destination) {
        LogDirectory to = placement.online(destination);
        if ((to != null && to.health().isStalled())
                || Stream.of(directories.get(partition), futures.get(partition))
                        .anyMatch(each -> each != null && each.isStalled())) {
            throw new LogFailureException(
                    destination, "the source or destination directory is stalled", null);
        }
    }

    /// Resumes a move that an earlier process started, if any. Called when the log is in use again.
    public void resume(TopicPartition partition) {
        try (var _ = directories.lock(partition)) {
            resumeLocked(partition);
        } catch (LogFailureException e) {
            log.error(
                    "Failed to resume the replica move of {}, which stays in its current"
                            + " directory: {}",
                    partition,
                    e.toString());
        }
    }

    /// Returns the number of moves in progress.
    public int count() {
        return moves.size();
    }

    /// Returns the largest offset lag of any future log, or 0 if no move is in progress.
    public long lagMax() {
        long max = 0;
        for (LogMove move : moves.values()) {
            long lag = move.original().logEndOffset() - move.future().logEndOffset();
            max = Math.max(max, lag);
        }
        return max;
    }

    // --- Called under the partition's lock -------------------------------------------------------

    /// @throws LogFailureException if the log cannot be moved or does not exist
    private void begin(TopicPartition partition, Path destination) {
        PartitionLog future = futures.get(partition);
        if (future != null && !destination.equals(future.io().path())) {
            log.info("Canceling the replica move of {} to {}", partition, future.io().path());
            cancel(partition, false);
            future = null;
        }
        PartitionLog original = directories.get(partition);
        LogDirectory to = placement.online(destination);
        if (original == null || to == null || directories.isClosed()) {
            throw new LogFailureException(
                    destination, "the log or the destination directory is offline", null);
        }
        if (future != null || to.contains(original)) {
            return;
        }
        if (placement.offlineCount() > 0) {
            throw new LogFailureException(
                    destination, "replicas cannot be moved while a log directory is offline", null);
        }
        String failure = original.failure();
        if (failure != null) {
            throw new LogFailureException(original.directory(), failure, null);
        }
        checkpoints.removeStaleEntries(to, partition);
        try {
            start(original, futures.create(original, to, cleanerOffsets));
        } catch (IOException e) {
            to.handleIoError("failed to create a future log for " + original, e);
            throw new LogFailureException(destination, "failed to create the future log", e);
        }
    }

    private void resumeLocked(TopicPartition partition) {
        PartitionLog future = futures.get(partition);
        PartitionLog original = directories.get(partition);
        if (future == null || original == null || moves.containsKey(partition)) {
            return;
        }
        LogDirectory from = placement.directoryOf(original);
        if (from == null || from.contains(future) || !original.topicId().equals(future.topicId())) {
            cancel(partition, true);
            return;
        }
        if (from.wasCleaned(partition)) {
            future.truncateFullyAndStartAt(original.logStartOffset());
            truncated(future);
        }
        start(original, future);
    }

    private void start(PartitionLog original, PartitionLog future) {
        var move = new LogMove(original, future, this);
        moves.put(original.topicPartition(), move);
        log.info("Started moving {} to {}", original, future.io().path());
        queue.add(move);
        // Check for failures now: a directory goes offline without taking the partition's lock, so
        // the offline handling may have missed this move.
        if (original.failure() != null || future.failure() != null) {
            stop(original.topicPartition(), false);
        }
        if (future.failure() != null && futures.forget(future)) {
            futures.resumeCleaning(future.topicPartition());
        }
    }

    /// Cancels the move of a log, if any, and deletes its future log.
    ///
    /// @param logRemoved whether the source log is being removed too
    void cancel(TopicPartition partition, boolean logRemoved) {
        PartitionLog future = futures.get(partition);
        stop(partition, logRemoved);
        LogDirectory directory = future == null ? null : placement.directoryOf(future);
        if (directory != null) {
            futures.delete(partition, directory, cleanerOffsets);
        }
    }

    /// Stops a move without a swap. If the move was already announced, the controller is notified
    /// that the replica stays in its directory.
    void stop(TopicPartition partition, boolean logRemoved) {
        LogMove stopped = moves.remove(partition);
        if (stopped == null) {
            return;
        }
        boolean notified = stopped.stop();
        queue.remove(stopped);
        if (notified && !logRemoved) {
            timers.run(() -> announce(stopped.original(), stopped.original(), () -> {}));
        }
    }

    /// Promotes a future log that has no source log. A crash during the swap can leave a complete
    /// future log as the only copy.
    ///
    /// @param directoryId the replica's directory in the cluster metadata, or null
    /// @return the promoted log, or null if there is no suitable future log
    @Nullable PartitionLog promote(
            TopicPartition partition, Uuid topicId, LogConfig config, @Nullable Uuid directoryId) {
        PartitionLog future = futures.get(partition);
        if (future == null) {
            return null;
        }
        LogDirectory directory = placement.directoryOf(future);
        boolean known = directory != null && topicId.equals(future.topicId());
        if (known && placement.offlineCount() > 0) {
            throw new LogFailureException(
                    future.directory(),
                    "the future log may be incomplete, because its source log may be in an"
                            + " offline log directory",
                    null);
        }
        if (directory == null
                || !known
                || (directoryId != null && placement.belongsToAnother(directory, directoryId))) {
            // The future log belongs to another topic ID, or the replica is assigned to another
            // directory, so the future log is stray.
            Path strayDirectory = futures.drop(partition, Purpose.STRAY);
            log.warn(
                    "Found future log {} without a source log; renamed it to {}",
                    future,
                    strayDirectory);
            return null;
        }
        try {
            return futures.promote(future, directory, config);
        } catch (IOException e) {
            directory.handleIoError("failed to promote the future log " + future.directory(), e);
            throw new LogFailureException(
                    future.directory(), "failed to promote the future log", e);
        }
    }

    // --- Called by LogMove -----------------------------------------------------------------------

    Clock clock() {
        return clock;
    }

    /// Returns how long, in ms, a move must pause after copying `bytes`. The pause is capped
    /// because the rate may change; the move calls this method again after the pause.
    long pauseMs(int bytes) {
        return Math.min(PAUSE_MS_MAX, throttle.transferred(bytes, clock.nanoTime()));
    }

    boolean pacesAll() {
        return pacesAll;
    }

    /// Like [#pauseMs], for the balancer's pace.
    long paceMs(int gainedBytes) {
        return Math.min(PAUSE_MS_MAX, pace.transferred(gainedBytes, clock.nanoTime()));
    }

    /// Lowers the checkpointed recovery point after a future log was truncated, so that new records
    /// at the truncated offsets do not count as flushed.
    void truncated(PartitionLog future) {
        LogDirectory directory = placement.directoryOf(future);
        if (directory != null) {
            checkpoints.writeRecoveryPoints(directory);
        }
    }

    /// Announces the replica's new directory to the controller, once the future log has caught up.
    void announce(LogMove move) {
        queue.remove(move);
        announce(move.original(), move.future(), move::accepted);
    }

    private void announce(PartitionLog original, PartitionLog where, Runnable done) {
        ReplicaMoveHandler notified = handler;
        Uuid id = directories.directoryIdOf(where);
        if (notified == null || id == null) {
            done.run();
        } else {
            notified.assign(original, id, done);
        }
    }

    /// @return whether the move has ended
    boolean swap(LogMove move) {
        PartitionLog original = move.original();
        TopicPartition partition = original.topicPartition();
        ReplicaMoveHandler moveHandler = handler;
        long startedMs = clock.monotonicMs();
        boolean swapped =
                moveHandler == null
                        ? exchange(move) != null
                        : moveHandler.exchange(partition, () -> exchange(move));
        if (!swapped) {
            return false;
        }
        moves.remove(partition, move);
        checkpointAfterMove(move.future());
        checkpointAfterMove(original);
        PartitionLog now = directories.get(partition);
        if (now != null
                && !Objects.equals(placement.directoryOf(now), placement.directoryOf(original))) {
            log.info(
                    "Moved {} to {}; appends were blocked for {} ms",
                    now,
                    now.io().path(),
                    clock.monotonicMs() - startedMs);
            // Announce the new directory again, because the old one may have been reported to the
            // controller in the meantime.
            announce(original, now, () -> {});
        } else {
            announce(original, original, () -> {});
        }
        return true;
    }

    private void checkpointAfterMove(PartitionLog moved) {
        LogDirectory directory = Objects.requireNonNull(placement.directoryOf(moved));
        try {
            checkpoints.writeRecoveryPoints(directory);
            checkpoints.writeHighWatermarks(directory);
        } catch (LogFailureException e) {
            // Stale entries in the directory that the log has left are never read.
            log.warn(
                    "Failed to write checkpoints after the replica move of {}: {}",
                    moved.topicPartition(),
                    e.toString());
        }
    }

    /// Replaces the log with its future log.
    ///
    /// @return the new current log, in either directory, or null if nothing was done
    /// @throws LogFailureException if the swap failed; either the source log is unchanged or its
    ///   directory has failed
    private @Nullable PartitionLog exchange(LogMove move) {
        try (var _ = directories.lock(move.original().topicPartition())) {
            PartitionLog original = move.original();
            PartitionLog future = move.future();
            TopicPartition partition = original.topicPartition();
            LogDirectory from = placement.directoryOf(original);
            LogDirectory to = placement.directoryOf(future);
            boolean stillValid =
                    !directories.isClosed()
                            && original.equals(directories.get(partition))
                            && future.equals(futures.get(partition))
                            && original.failure() == null
                            && future.failure() == null;
            if (!stillValid || from == null || to == null) {
                return null;
            }
            Long cleaned = cleanerOffsets.cleanedUpTo(from, partition);
            PartitionLog now =
                    futures.swap(
                            original,
                            from,
                            future,
                            to,
                            move::copyRemainder,
                            () -> {
                                checkpoints.writeLogStarts(to);
                                copyCleanerOffset(original, to, cleaned);
                            });
            cleanerOffsets.removed(to.contains(now) ? from : to, partition);
            return now;
        }
    }

    private void copyCleanerOffset(PartitionLog original, LogDirectory to, @Nullable Long offset) {
        try {
            if (offset != null) {
                cleanerOffsets.copied(original, to, offset);
            }
        } catch (IOException e) {
            throw new LogFailureException(
                    to.path(), "failed to write " + OffsetCheckpoint.CLEANER.fileName(), e);
        }
    }

    /// Stops all moves. Unfinished moves resume after the next startup.
    void close() {
        queue.stopDispatching();
        moves.values().forEach(LogMove::stop);
        queue.close();
    }
}
