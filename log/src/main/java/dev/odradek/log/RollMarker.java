package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.task.LoopGuard;
import dev.odradek.log.checkpoint.Mark;
import java.io.IOException;

/// Keeps the [Mark#ROLLED] and the [Mark#SPARSE] of a log up to date.
///
/// The cleaner's checkpoint could not show that a log was written without gaps, because operators
/// delete checkpoints and move partitions without them. A log that Kafka or release 1.0.0 wrote has
/// no mark, so it keeps a gap that a power failure has left.
final class RollMarker {
    private static final long UNREAD = Long.MIN_VALUE;

    private final LogState state;
    private final Disk disk;
    // Changed under the log's lock.
    private long markedOffset = UNREAD;
    private long sparseOffset = UNREAD;

    RollMarker(LogState state) {
        this.state = state;
        this.disk = state.environment.disk();
    }

    /// Takes a sync at a segment's first append with gaps. The caller holds the log's lock.
    void beforeSparseAppend(long baseOffset) throws IOException {
        state.lock.checkHeld();
        if (baseOffset <= sparseOffset || state.config.compaction().enabled()) {
            return;
        }
        long marked = sparseOffset == UNREAD ? state.marks().offset(Mark.SPARSE) : sparseOffset;
        sparseOffset = UNREAD;
        if (marked < baseOffset && !state.marks().move(Mark.SPARSE, marked, baseOffset)) {
            state.marks().set(Mark.SPARSE, baseOffset);
        }
        LoopGuard.allowingForce(() -> disk.syncDirectory(state.directory));
        sparseOffset = Math.max(marked, baseOffset);
    }

    /// Makes the mark cover the active segment, before the next one is created. That takes a sync
    /// only at a log's first roll, after a truncation below the mark, and when `cleanup.policy` has
    /// changed. The caller holds the log's lock.
    ///
    /// @param flushedOffset see [PartitionLog#checkpointOffset]
    /// @return whether it has synced the directory
    boolean beforeRoll(long flushedOffset) throws IOException {
        state.lock.checkHeld();
        if (markedOffset == UNREAD) {
            markedOffset = state.marks().offset(Mark.ROLLED);
        }
        boolean isCompacted = state.config.compaction().enabled();
        boolean isRight =
                isCompacted
                        ? markedOffset == Mark.NONE
                        : markedOffset != Mark.NONE
                                && markedOffset <= state.end.segment().baseOffset();
        if (!isRight) {
            long offset = isCompacted ? Mark.NONE : baseOffsetAt(flushedOffset);
            markedOffset = UNREAD;
            state.marks().replace(Mark.ROLLED, offset);
            LoopGuard.allowingForce(() -> disk.syncDirectory(state.directory));
            markedOffset = offset;
        }
        return !isRight;
    }

    /// Moves the mark past the segments that are flushed. The caller holds the log's lock.
    void onFlushed(long flushedOffset) throws IOException {
        state.lock.checkHeld();
        long offset = baseOffsetAt(flushedOffset);
        if (markedOffset >= 0 && offset > markedOffset) {
            markedOffset = state.marks().move(Mark.ROLLED, markedOffset, offset) ? offset : UNREAD;
        }
    }

    private long baseOffsetAt(long offset) {
        return state.segments.get(Math.max(0, state.segments.floor(offset))).baseOffset();
    }
}
