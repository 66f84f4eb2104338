package dev.odradek.log.node;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogRead;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The move of one log to another log directory:
///
/// ```
///             future log caught up            controller accepted           swapped
///   COPYING -------------------> ANNOUNCED ---------------------> ACCEPTED --------> done
/// ```
///
/// The future log replicates the source log as a follower replicates its leader: in whole batches,
/// from the log start offset to the log end offset. The two logs can diverge if the source is
/// truncated or either log loses its tail in a crash. The future log is then truncated to their
/// common prefix by leader epoch, or starts over if the epochs are inconclusive. Source: KIP-113,
/// KIP-858, Kafka 4.3.1 ReplicaAlterLogDirsThread.
///
/// Only the local records of a tiered log are copied. The future log takes the leader epochs and
/// producer state of the remote records from the source log, so a move needs no remote storage.
///
/// Only one thread at a time may call [#step]. The other methods may be called from any thread.
final class LogMove {
    private static final Logger log = LoggerFactory.getLogger(LogMove.class);
    private static final int CHUNK_BYTES = 1024 * 1024;
    private static final long NEVER = -1;
    private static final long FOLLOW_MS = 10;
    private static final long FOLLOW_MS_MAX = 500;
    private static final long RETRY_MS = 1_000;
    private static final long ERROR_INTERVAL_MS = 60_000;

    private enum Stage {
        COPYING,
        ANNOUNCED,
        ACCEPTED
    }

    /// The result of one copy step.
    ///
    /// @param caughtUp whether the future log has everything that the source had when the step
    ///   started
    private record Copied(int bytes, boolean caughtUp) {}

    private final PartitionLog original;
    private final PartitionLog future;
    private final LogMoves moves;
    private final MoveBacklog backlog;
    private final RateLimitedLog failures;
    private final ExponentialBackoff awaitingAcceptance =
            new ExponentialBackoff(2 * FOLLOW_MS, FOLLOW_MS_MAX);
    private volatile Stage stage = Stage.COPYING;
    private volatile boolean stopped;
    private boolean aligned;
    private boolean isPaced;
    private int truncations;
    private LogConfig config;

    LogMove(PartitionLog original, PartitionLog future, LogMoves moves) {
        this.original = original;
        this.future = future;
        this.moves = moves;
        this.backlog = new MoveBacklog(original, future);
        this.failures = RateLimitedLog.perInterval(log, moves.clock(), 1, ERROR_INTERVAL_MS);
        this.config = original.config();
        future.reconfigure(FutureLogs.config(config));
    }

    PartitionLog original() {
        return original;
    }

    PartitionLog future() {
        return future;
    }

    /// Whether the source or the destination directory is stalled.
    boolean isStalled() {
        return original.isStalled() || future.isStalled();
    }

    /// Stops the move, which may cause a step in progress to fail.
    ///
    /// @return whether the move has already been announced to the controller
    boolean stop() {
        stopped = true;
        return stage != Stage.COPYING;
    }

    /// Performs the next step.
    ///
    /// @return the delay until the next step in ms, or a negative value if the move has ended
    long step() {
        if (stopped) {
            return NEVER;
        }
        if (isStalled()) {
            backlog.reset();
            return RETRY_MS;
        }
        long pauseMs = pauseMs(0);
        if (pauseMs > 0) {
            return pauseMs;
        }
        try {
            Copied copied = copy();
            if (!copied.caughtUp()) {
                return pauseMs(copied.bytes());
            }
            // Flush now, so that little remains to be flushed during the swap.
            future.maintenance().flush();
            return switch (stage) {
                case COPYING -> {
                    stage = Stage.ANNOUNCED;
                    LogMoment.MOVE_CAUGHT_UP.reach();
                    moves.announce(this);
                    yield FOLLOW_MS;
                }
                case ANNOUNCED -> Math.max(pauseMs(copied.bytes()), awaitingAcceptance.onFailure());
                case ACCEPTED -> moves.swap(this) ? NEVER : RETRY_MS;
            };
        } catch (LogFailureException e) {
            if (!stopped) {
                logFailure(e);
            }
            return stopped ? NEVER : RETRY_MS;
        }
    }

    private long pauseMs(int copiedBytes) {
        isPaced |= moves.pacesAll();
        long pauseMs = moves.pauseMs(copiedBytes);
        return isPaced
                ? Math.max(pauseMs, moves.paceMs(backlog.gainedBytes(copiedBytes)))
                : pauseMs;
    }

    /// Records that the controller has accepted the replica's new directory.
    void accepted() {
        if (stage == Stage.ANNOUNCED) {
            stage = Stage.ACCEPTED;
        }
    }

    private void logFailure(LogFailureException e) {
        failures.error(() ->
                "Failed to move %s to %s, retrying: %s"
                        .formatted(original.topicPartition(), future.io().path(), e));
    }

    /// Copies the remaining records while the source log is frozen.
    void copyRemainder() {
        while (!copy().caughtUp()) {
            if (stopped) {
                throw new LogFailureException(
                        future.directory(), "the replica move was canceled", null);
            }
        }
    }

    private Copied copy() {
        int seen = original.maintenance().truncations();
        long end = original.logEndOffset();
        followConfig();
        if (!aligned || seen != truncations || future.logEndOffset() > end) {
            align();
            truncations = seen;
            aligned = true;
        }
        long highWatermark = original.highWatermark();
        int bytes = copyFrom(future.logEndOffset(), end);
        if (isSourceTruncated()) {
            return new Copied(bytes, false);
        }
        future.highWatermark(highWatermark);
        future.deleteRecordsBefore(Math.min(original.logStartOffset(), future.highWatermark()));
        return new Copied(bytes, future.logEndOffset() >= end && !isSourceTruncated());
    }

    /// Whether the source was truncated after the logs were aligned. Its new records would then
    /// hide the divergence, because the last epochs of both logs would match.
    private boolean isSourceTruncated() {
        return truncations != original.maintenance().truncations();
    }

    private void followConfig() {
        LogConfig now = original.config();
        if (!now.equals(config)) {
            config = now;
            future.reconfigure(FutureLogs.config(now));
        }
    }

    /// @return the number of bytes copied
    private int copyFrom(long from, long end) {
        int bytesMax = Math.min(CHUNK_BYTES, config.segments().segmentBytes());
        return switch (original.read(from, bytesMax, ReadBound.LOG_END, true)) {
            case LogRead.OutOfRange range -> {
                if (from < range.logStartOffset()) {
                    beginAgain();
                } else {
                    aligned = false;
                }
                yield 0;
            }
            case LogRead.Remote _ -> {
                beginAgain();
                yield 0;
            }
            case LogSlice slice when isSourceTruncated() -> {
                slice.release();
                yield 0;
            }
            case LogSlice slice -> {
                if (slice.isEmpty()) {
                    slice.release();
                    future.maintenance().skipTo(end);
                    yield 0;
                }
                ByteBuf chunk =
                        PooledByteBufAllocator.DEFAULT.directBuffer(
                                slice.sizeBytes(), Integer.MAX_VALUE);
                try {
                    read(slice, chunk);
                    if (config.tiering().enabled() && slice.segmentBaseOffset() == from) {
                        // Keep the segment boundaries, so that no record is copied to remote
                        // storage again as part of a larger segment.
                        future.roll();
                    }
                    append(chunk, from);
                    yield chunk.readableBytes();
                } finally {
                    chunk.release();
                }
            }
        };
    }

    private void read(LogSlice slice, ByteBuf chunk) {
        try {
            slice.readInto(chunk);
        } catch (IOException e) {
            throw new LogFailureException(original.directory(), "failed to read the source log", e);
        } finally {
            slice.release();
        }
    }

    private void append(ByteBuf chunk, long from) {
        var scanner = new BatchScanner().over(chunk);
        if (scanner.next()
                && scanner.batch().magic() == BatchLayout.MAGIC
                && scanner.batch().baseOffset() < from) {
            if (from > original.logStartOffset()) {
                // The future log ends inside a batch of the source, so the logs have diverged.
                aligned = false;
                return;
            }
            // The log start offset is inside a batch.
            beginAt(scanner.batch().baseOffset());
        }
        if (future.appendAsFollower(chunk) instanceof AppendOutcome.Rejected rejected) {
            original.repair().suspect(from, rejected.detail());
            throw new LogFailureException(
                    original.directory(),
                    "failed to copy the log at offset " + from + ": " + rejected.detail(),
                    null);
        }
    }

    /// Truncates the future log to the prefix that it shares with the source log.
    private void align() {
        backlog.reset();
        long common = commonEnd();
        if (common < Math.max(original.localStartOffset(), future.localStartOffset())
                || future.logStartOffset() > original.logStartOffset()) {
            beginAgain();
        } else if (common < future.logEndOffset()) {
            log.info("Truncating the future log of {} to offset {}", original, common);
            future.truncateTo(common);
            moves.truncated(future);
        }
    }

    /// Empties the future log, and starts it at the first local record of the source log.
    private void beginAgain() {
        backlog.reset();
        long start = original.logStartOffset();
        if (original.tiering().hasRemoteRecords()) {
            // If the configs of the two logs differ, the restart is rejected. The next step then
            // updates the config and retries.
            future.tiering().restartFromLocalStartOf(original);
            moves.truncated(future);
        } else if (future.logEndOffset() != start || future.logStartOffset() != start) {
            beginAt(start);
        }
    }

    private void beginAt(long offset) {
        future.truncateFullyAndStartAt(offset);
        moves.truncated(future);
    }

    /// Returns the offset up to which the future log matches the source log, or -1 if unknown.
    private long commonEnd() {
        long end = future.logEndOffset();
        int epoch = future.epochs().truncateFromEnd(end).latestEpoch();
        while (true) {
            EpochEndOffset sourceEnd = original.endOffsetForEpoch(epoch);
            if (sourceEnd == null) {
                return -1;
            }
            end = Math.min(end, sourceEnd.endOffset());
            if (sourceEnd.epoch() == epoch) {
                return end;
            }
            EpochEndOffset futureEnd = future.endOffsetForEpoch(sourceEnd.epoch());
            if (futureEnd == null) {
                return -1;
            }
            end = Math.min(end, futureEnd.endOffset());
            if (futureEnd.epoch() == sourceEnd.epoch()) {
                return end;
            }
            epoch = futureEnd.epoch();
        }
    }
}
