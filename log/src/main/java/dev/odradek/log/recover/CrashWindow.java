package dev.odradek.log.recover;

import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.recover.RecoveryRules.MissingSegment;
import dev.odradek.log.verify.SegmentExtent;
import java.util.List;

/// The part of a log that the last stop may have left incomplete. Anything that is wrong outside of
/// it is damage. The methods identify a segment by the base offset of the next one, or
/// [SegmentExtent#UNKNOWN_END].
///
/// @param recoveryPoint the checkpointed offset below which everything was flushed
/// @param rolledFrom the offset of the [Mark#ROLLED]
/// @param sparseUpTo the offset of the [Mark#SPARSE]
/// @param startOffset the recorded log start offset
/// @param inventory the segments that are known to have been flushed
public record CrashWindow(
        Trust trust,
        long recoveryPoint,
        long rolledFrom,
        long sparseUpTo,
        long startOffset,
        SegmentInventory inventory) {
    /// @param fileNames the files of the partition directory
    public static CrashWindow of(
            Trust trust,
            long recoveryPoint,
            List<String> fileNames,
            long startOffset,
            SegmentInventory inventory) {
        return new CrashWindow(
                trust,
                recoveryPoint,
                Mark.ROLLED.offsetIn(fileNames),
                Mark.SPARSE.offsetIn(fileNames),
                startOffset,
                inventory);
    }

    /// Whether a segment lies below the log start. It has no records left to lose, and may never
    /// have been flushed.
    boolean isDeleted(long nextBaseOffset) {
        return nextBaseOffset <= startOffset;
    }

    /// Whether recovery scans a segment even if its indexes are valid.
    public boolean isScanned(long nextBaseOffset) {
        return switch (trust) {
            case CLEAN_STOP -> false;
            case PAGE_CACHE -> nextBaseOffset == SegmentExtent.UNKNOWN_END;
            case FLUSHED -> nextBaseOffset > recoveryPoint && !isDeleted(nextBaseOffset);
        };
    }

    /// Whether a segment may have a torn write. The checkpoint of the recovery point can be behind,
    /// or lost.
    public boolean contains(long nextBaseOffset) {
        return isScanned(nextBaseOffset)
                && nextBaseOffset > Math.max(rolledFrom, inventory.endOffset());
    }

    /// Whether the next segment is known to have started where this one ended.
    boolean wasContiguous(long nextBaseOffset) {
        return rolledFrom != Mark.NONE && nextBaseOffset > rolledFrom;
    }

    /// Whether the records of a segment whose `.log` file is missing count as lost; see
    /// [MissingSegment].
    public boolean isLost(
            long baseOffset,
            long nextBaseOffset,
            boolean isOldest,
            boolean hasIndexes,
            boolean mayBeElsewhere) {
        // A power failure may keep any part of an unsynced creation or deletion.
        boolean mayBeUnsynced = contains(nextBaseOffset) || (trust == Trust.FLUSHED && isOldest);
        return !isDeleted(nextBaseOffset)
                && RecoveryRules.decide(
                                new MissingSegment(
                                        inventory.expects(baseOffset),
                                        isOldest,
                                        hasIndexes,
                                        mayBeUnsynced,
                                        mayBeElsewhere))
                        == RecoveryRules.Decision.KEEP_AS_DAMAGED;
    }

    CrashWindow with(Trust lower) {
        return new CrashWindow(
                lower, recoveryPoint, rolledFrom, sparseUpTo, startOffset, inventory);
    }
}
