package dev.odradek.log.node;

import dev.odradek.base.time.Clock;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves logs from one log directory to another while they are used (KIP-113): begins a move, goes
/// on with it after a start, gives it up, and has the copy take the log's place.
///
/// A move outlives the process: what is found at a start goes on once the log is used again, see
/// [#resume]. A log that was ever cleaned is then copied anew: a cleaning in between, by a process
/// that did not see the copy, could have taken away what the copy lacks.
///
/// Thread-safe. A partition's log and its copy change under its lock in [PartitionLocks].
public final class LogMoves {
    private static final Logger log = LoggerFactory.getLogger(LogMoves.class);

    private static final long PAUSE_MS_MAX = 1_000;

    private final LogDirectories directories;
    private final DirectoryPlacement placement;
    private final FutureLogs futures;
    private final CleanerOffsets cleanerOffsets;
    private final LogCheckpoints checkpoints;
    private final Clock clock;
    private final LogTimers timers;
    private final MoveQueue queue;
    private final Throttle throttle = new Throttle(Double.MAX_VALUE);
    private final Map<TopicPartition, LogMove> moves = new ConcurrentHashMap<>();
    private volatile @Nullable ReplicaMoveHandler host;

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

    // --- for the broker --------------------------------------------------------------------------

    /// Who uses the logs; set before the first move.
    public void host(ReplicaMoveHandler user) {
        host = user;
    }

    /// How many logs are copied at a time, and how many bytes of them in a second, in sum.
    public void limits(int threadCount, double bytesPerSecond) {
        queue.threads(threadCount);
        throttle.bytesPerSecond(bytesPerSecond);
    }

    /// Why no log can move into a directory, whichever it is.
    ///
    /// @param destination as clients name it, absolute
    /// @return NONE, LOG_DIR_NOT_FOUND, KAFKA_STORAGE_ERROR, or INVALID_REPLICA_ASSIGNMENT for one
    ///   that is cordoned
    public ErrorCode refusal(String destination) {
        return placement.refusal(destination);
    }

    /// Notes where the log is to be made, should it be one day.
    ///
    /// @param destination not refused
    public void prefer(TopicPartition partition, String destination) {
        placement.prefer(partition, Path.of(destination));
    }

    /// Begins to move a log; gives up a move of it to elsewhere. Where it is in the directory, or
    /// on its way there, nothing else is done. Source: Kafka 4.3.1
    /// ReplicaManager.alterReplicaLogDirs.
    ///
    /// @param destination not refused
    /// @return NONE, or KAFKA_STORAGE_ERROR when it cannot, as while any directory is offline
    public ErrorCode move(TopicPartition partition, String destination) {
        try {
            checkNotStalled(partition, Path.of(destination));
            try (var _ = directories.lock(partition)) {
                begin(partition, Path.of(destination));
            }
            return ErrorCode.NONE;
        } catch (LogFailureException e) {
            log.warn("{} does not move to {}: {}", partition, destination, e.toString());
            return ErrorCode.KAFKA_STORAGE_ERROR;
        }
    }

    private void checkNotStalled(TopicPartition partition, Path destination) {
        LogDirectory to = placement.online(destination);
        if ((to != null && to.health().isStalled())
                || Stream.of(directories.get(partition), futures.get(partition))
                        .anyMatch(each -> each != null && each.isStalled())) {
            throw new LogFailureException(destination, "or the log's directory is stalled", null);
        }
    }

    /// The log is used: goes on with its move, if an earlier process had begun one.
    public void resume(TopicPartition partition) {
        try (var _ = directories.lock(partition)) {
            goOn(partition);
        } catch (LogFailureException e) {
            log.error("The move of {} does not go on: {}", partition, e.toString());
        }
    }

    /// How many logs are on their way.
    public int count() {
        return moves.size();
    }

    /// By how many offsets the copy is behind that is farthest behind; 0 when none is made.
    public long lagMax() {
        long most = 0;
        for (LogMove move : moves.values()) {
            long lag = move.original().logEndOffset() - move.future().logEndOffset();
            most = Math.max(most, lag);
        }
        return most;
    }

    // --- under the partition's lock
    // ---------------------------------------------------------------

    /// @throws LogFailureException when the log cannot move, or is not there
    private void begin(TopicPartition partition, Path destination) {
        PartitionLog future = futures.get(partition);
        if (future != null && !destination.equals(future.directory().getParent())) {
            log.info("The move of {} to {} is given up", partition, future.directory().getParent());
            giveUp(partition, false);
            future = null;
        }
        PartitionLog original = directories.get(partition);
        LogDirectory to = placement.online(destination);
        if (original == null || to == null || directories.isClosed()) {
            throw new LogFailureException(destination, "or the log is offline", null);
        }
        if (future != null || to.holds(original)) {
            return;
        }
        if (placement.offlineCount() > 0) {
            throw new LogFailureException(
                    destination, "takes no log while a log directory is offline", null);
        }
        String failure = original.failure();
        if (failure != null) {
            throw new LogFailureException(original.directory(), failure, null);
        }
        checkpoints.forgetEarlier(to, partition);
        try {
            start(original, futures.create(original, to, cleanerOffsets));
        } catch (IOException e) {
            to.met("a copy of " + original + " cannot be made", e);
            throw new LogFailureException(destination, "a copy cannot be made", e);
        }
    }

    private void goOn(TopicPartition partition) {
        PartitionLog future = futures.get(partition);
        PartitionLog original = directories.get(partition);
        if (future == null || original == null || moves.containsKey(partition)) {
            return;
        }
        LogDirectory from = placement.holding(original);
        if (from == null || from.holds(future) || !original.topicId().equals(future.topicId())) {
            giveUp(partition, true);
            return;
        }
        if (from.wasCleaned(partition)) {
            future.truncateFullyAndStartAt(original.logStartOffset());
            truncated(future);
        }
        future.reconfigure(FutureLogs.config(original.config()));
        start(original, future);
    }

    private void start(PartitionLog original, PartitionLog future) {
        var move = new LogMove(original, future, this);
        moves.put(original.topicPartition(), move);
        log.info("{} moves to {}", original, future.directory().getParent());
        queue.add(move);
        // A directory goes offline without the partition's lock, and may have missed this move.
        if (original.failure() != null || future.failure() != null) {
            stop(original.topicPartition(), false);
        }
        if (future.failure() != null && futures.forget(future)) {
            futures.resumeCleaning(future.topicPartition());
        }
    }

    /// Ends the move of a log, if there is one, and drops the copy.
    ///
    /// @param gone whether the log itself goes, too
    void giveUp(TopicPartition partition, boolean gone) {
        PartitionLog future = futures.get(partition);
        stop(partition, gone);
        LogDirectory in = future == null ? null : placement.holding(future);
        if (in != null) {
            futures.delete(partition, in, cleanerOffsets);
        }
    }

    /// Ends a move without a swap. Where the cluster was told of it, it is told that the log stays.
    void stop(TopicPartition partition, boolean gone) {
        LogMove stopped = moves.remove(partition);
        if (stopped == null) {
            return;
        }
        boolean told = stopped.stop();
        queue.remove(stopped);
        if (told && !gone) {
            timers.run(() -> announce(stopped.original(), stopped.original(), () -> {}));
        }
    }

    /// A log that was about to move here when its process died may be complete: then it is all
    /// there is of it.
    ///
    /// @param directoryId of the directory where the cluster has the replica; null for none
    /// @return null when there is no such
    @Nullable PartitionLog promote(
            TopicPartition partition, Uuid topicId, LogConfig config, @Nullable Uuid directoryId) {
        PartitionLog future = futures.get(partition);
        if (future == null) {
            return null;
        }
        LogDirectory directory = placement.holding(future);
        boolean known = directory != null && topicId.equals(future.topicId());
        if (known && placement.offlineCount() > 0) {
            throw new LogFailureException(
                    future.directory(),
                    "may lack records of what it is copied from, in a log directory that is"
                            + " offline",
                    null);
        }
        if (directory == null
                || !known
                || (directoryId != null && placement.isOfAnother(directory, directoryId))) {
            // The log that it is a copy of should be there.
            Path aside = futures.drop(partition, Purpose.STRAY);
            log.warn("{} is the copy of a log that is not there; set aside as {}", future, aside);
            return null;
        }
        try {
            return futures.promote(future, directory, config);
        } catch (IOException e) {
            directory.met(future.directory() + " cannot be made the log", e);
            throw new LogFailureException(future.directory(), "cannot be made the log", e);
        }
    }

    // --- for the moves ---------------------------------------------------------------------------

    Clock clock() {
        return clock;
    }

    /// How long a move is to wait that has just copied so many bytes; not longer than the rate
    /// stands that was in force, so it is asked again after that.
    long pauseMs(int bytes) {
        return Math.min(PAUSE_MS_MAX, throttle.moved(bytes, clock.nanoTime()));
    }

    /// A copy was truncated: what is written again is not durable.
    void truncated(PartitionLog future) {
        LogDirectory directory = placement.holding(future);
        if (directory != null) {
            checkpoints.writeRecoveryPoints(directory);
        }
    }

    /// The copy has caught up: the cluster is to know where the replica will lie.
    void announce(LogMove move) {
        queue.remove(move);
        announce(move.original(), move.future(), move::accepted);
    }

    private void announce(PartitionLog original, PartitionLog where, Runnable done) {
        ReplicaMoveHandler told = host;
        Uuid id = directories.directoryIdOf(where);
        if (told == null || id == null) {
            done.run();
        } else {
            told.assign(original, id, done);
        }
    }

    /// @return whether it has ended
    boolean swap(LogMove move) {
        PartitionLog original = move.original();
        TopicPartition partition = original.topicPartition();
        ReplicaMoveHandler user = host;
        long startedMs = clock.monotonicMs();
        boolean swapped =
                user == null
                        ? exchange(move) != null
                        : user.exchange(partition, () -> exchange(move));
        if (!swapped) {
            return false;
        }
        moves.remove(partition, move);
        checkpointAfterMove(move.future());
        checkpointAfterMove(original);
        PartitionLog now = directories.get(partition);
        if (now != null && !Objects.equals(placement.holding(now), placement.holding(original))) {
            log.info(
                    "{} has moved to {}; appends waited {} ms",
                    now,
                    now.directory().getParent(),
                    clock.monotonicMs() - startedMs);
            // The cluster may have been told since that the replica lies where it was.
            announce(original, now, () -> {});
        } else {
            announce(original, original, () -> {});
        }
        return true;
    }

    private void checkpointAfterMove(PartitionLog moved) {
        LogDirectory directory = Objects.requireNonNull(placement.holding(moved));
        try {
            checkpoints.writeRecoveryPoints(directory);
            checkpoints.writeHighWatermarks(directory);
        } catch (LogFailureException e) {
            // What they say of the log in the directory that it left is not read.
            log.warn("After the move of {}: {}", moved.topicPartition(), e.toString());
        }
    }

    /// The copy takes the place of the log.
    ///
    /// @return the log from now on, in the one or the other directory; null when nothing was done
    /// @throws LogFailureException when it failed, and the log is as it was or its directory has
    ///   failed
    private @Nullable PartitionLog exchange(LogMove move) {
        try (var _ = directories.lock(move.original().topicPartition())) {
            PartitionLog original = move.original();
            PartitionLog future = move.future();
            TopicPartition partition = original.topicPartition();
            LogDirectory from = placement.holding(original);
            LogDirectory to = placement.holding(future);
            boolean stands =
                    !directories.isClosed()
                            && original.equals(directories.get(partition))
                            && future.equals(futures.get(partition))
                            && original.failure() == null
                            && future.failure() == null;
            if (!stands || from == null || to == null) {
                return null;
            }
            Long cleaned = cleanerOffsets.cleanedUpTo(from, partition);
            PartitionLog now =
                    futures.swap(
                            original,
                            from,
                            future,
                            to,
                            move::copyRest,
                            () -> {
                                checkpoints.writeLogStarts(to);
                                noteCleaned(original, to, cleaned);
                            });
            cleanerOffsets.removed(to.holds(now) ? from : to, partition);
            return now;
        }
    }

    private void noteCleaned(PartitionLog original, LogDirectory to, @Nullable Long offset) {
        try {
            if (offset != null) {
                cleanerOffsets.copied(original, to, offset);
            }
        } catch (IOException e) {
            throw new LogFailureException(
                    to.path(), "writing " + OffsetCheckpoint.CLEANER.fileName() + " failed", e);
        }
    }

    /// Ends all steps; what is unfinished goes on after the next start.
    void close() {
        queue.refuse();
        moves.values().forEach(LogMove::stop);
        queue.close();
    }
}
