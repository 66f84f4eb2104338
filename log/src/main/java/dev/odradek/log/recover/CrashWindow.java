package dev.odradek.log.recover;

import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.recover.RecoveryRules.MissingSegment;
import dev.odradek.log.verify.SegmentExtent;
import java.util.List;

/// The range of segments in which the last crash may have left incomplete writes. Invalid data
/// outside of this range cannot be explained by the crash, and counts as damage. The methods
/// identify a segment by the base offset of the next one, or by [SegmentExtent#UNKNOWN_END] if it
/// is the last.
///
/// @param trust how the previous process stopped
/// @param recoveryPoint the checkpointed offset below which everything was flushed
/// @param rolledFrom the offset of the [Mark#ROLLED] file, or -1. Earlier segments are flushed, and
///   later ones were written without offset gaps between them
/// @param sparseUpTo the offset of the [Mark#SPARSE] file, or -1. The segments up to this base
///   offset were written with offset gaps, which are therefore no sign of compaction
/// @param startOffset the log start offset that is stored on disk
/// @param inventory the segments that are known to have been flushed
public record CrashWindow(
        Trust trust,
        long recoveryPoint,
        long rolledFrom,
        long sparseUpTo,
        long startOffset,
        SegmentInventory inventory) {
    /// Determines the segments in which a crash may have left incomplete writes. Reads the offsets
    /// of [Mark#ROLLED] and [Mark#SPARSE] from the file names.
    ///
    /// @param fileNames the names of the files in the partition directory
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

    /// Whether the segment that ends at `nextBaseOffset` lies entirely below the log start offset.
    /// Such a segment has no records left to lose, and may never have been flushed.
    boolean isDeleted(long nextBaseOffset) {
        return nextBaseOffset <= startOffset;
    }

    /// Whether recovery scans the segment that ends at `nextBaseOffset`, even if its indexes are
    /// valid.
    public boolean isScanned(long nextBaseOffset) {
        return switch (trust) {
            case CLEAN_STOP -> false;
            case PAGE_CACHE -> nextBaseOffset == SegmentExtent.UNKNOWN_END;
            case FLUSHED -> nextBaseOffset > recoveryPoint && !isDeleted(nextBaseOffset);
        };
    }

    /// Whether the crash may have left an incomplete write in the segment that ends at
    /// `nextBaseOffset`. The checkpointed recovery point can be outdated or lost, so this also
    /// excludes the segments that other files prove to have been flushed.
    public boolean contains(long nextBaseOffset) {
        return isScanned(nextBaseOffset)
                && nextBaseOffset > Math.max(rolledFrom, inventory.endOffset());
    }

    /// Whether the segment at `nextBaseOffset` is known to have been created at the end offset of
    /// the previous segment, without an offset gap.
    boolean wasContiguous(long nextBaseOffset) {
        return rolledFrom != Mark.NONE && nextBaseOffset > rolledFrom;
    }

    /// Whether the records of a segment whose `.log` file is missing count as lost, and not as
    /// deleted on purpose or never flushed. [MissingSegment] describes the parameters.
    public boolean isLost(
            long baseOffset,
            long nextBaseOffset,
            boolean isOldest,
            boolean hasIndexes,
            boolean mayBeElsewhere) {
        // A power failure during a segment's creation or deletion can leave any subset of its
        // files.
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
