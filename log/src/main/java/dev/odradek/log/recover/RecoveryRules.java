package dev.odradek.log.recover;

import dev.odradek.log.recover.RecoveryRequest.Trust;

/// Decides what recovery does about invalid bytes, offset gaps and missing segments. To *cut* is to
/// truncate the log, and to *save* is to copy the removed bytes to `.damaged` files. Data that is
/// *kept as damaged* stays in the log until it is repaired from another replica. A *torn write* is
/// one that a crash has left incomplete. The first row that applies decides.
///
/// | finding | evidence | decision |
/// | --- | --- | --- |
/// | a gap before the next segment | the segments were contiguous, and nothing suggests compaction since | cut and save |
/// | | otherwise, because compaction leaves such gaps | keep |
/// | a missing `.log` file | its records may be elsewhere | keep |
/// | | the [SegmentInventory] lists it | keep as damaged |
/// | | a crash explains it | keep |
/// | | it was the oldest, and its indexes are missing too, as when an operator frees disk space | keep |
/// | | otherwise | keep as damaged |
/// | invalid bytes in a closed segment that no crash can have torn; see [CrashWindow] | | keep as damaged |
/// | other invalid bytes | they are no torn write, and a repair is possible | keep as damaged |
/// | | records follow, or the bytes were flushed | cut and save |
/// | | they may be a torn write, or space that Kafka has preallocated | cut |
/// | | otherwise | cut and save |
///
/// The metadata log is not repaired, but has snapshots, so a second table applies before it is cut:
///
/// | evidence | decision |
/// | --- | --- |
/// | a snapshot covers the whole segment | drop the segment |
/// | the bytes were unflushed, and no records follow or the log was open at the crash | cut |
/// | a snapshot covers the first invalid offset | resume at the snapshot |
/// | otherwise | report a loss |
///
/// A log has lost its newest records, even without invalid bytes, in two cases:
///
/// | finding | evidence |
/// | --- | --- |
/// | the log ends too early | it is known to have been flushed up to a higher offset |
/// | the last segment is missing | the [SegmentInventory] lists it, and only the process has crashed |
public final class RecoveryRules {
    private RecoveryRules() {}

    enum Decision {
        KEEP,
        /// The damaged range stays in the log, and reads of its offsets fail until it is repaired
        /// from another replica.
        KEEP_AS_DAMAGED,
        /// The log is truncated after the last valid batch, and the removed bytes are discarded.
        CUT,
        /// The log is truncated after the last valid batch, and the removed bytes are saved as
        /// `.damaged` files.
        CUT_AND_SAVE
    }

    sealed interface Evidence {}

    /// An offset gap between the last batch of a segment and the base offset of the next segment.
    ///
    /// @param wasContiguous whether the next segment is known to have been created without a gap
    /// @param mayBeCompacted whether there is any sign that the log was compacted since then
    record Gap(boolean wasContiguous, boolean mayBeCompacted) implements Evidence {}

    /// A segment that once had records, but whose `.log` file is missing.
    ///
    /// @param isListed whether the [SegmentInventory] lists it as flushed
    /// @param isOldest whether no earlier segment exists
    /// @param hasIndexes whether its index files remain, and not only a record that it existed
    /// @param mayBeUnsynced whether a crash may have interrupted its creation or deletion
    /// @param mayBeElsewhere whether an earlier segment or remote storage may have its records
    record MissingSegment(
            boolean isListed,
            boolean isOldest,
            boolean hasIndexes,
            boolean mayBeUnsynced,
            boolean mayBeElsewhere)
            implements Evidence {}

    /// A range of a segment that holds no valid batch.
    ///
    /// @param mayBeTorn whether the last crash can have left such bytes by interrupting a write
    /// @param mayBePreallocated whether the rest of the file is longer than any damage that a scan
    ///   can skip, which suggests space that Kafka has preallocated
    record InvalidBytes(
            Flushed flushed, Following following, boolean mayBeTorn, boolean mayBePreallocated)
            implements Evidence {}

    /// How many of the offsets in a range of invalid bytes are known to have been flushed: none, at
    /// least the first, or all.
    enum Flushed {
        NONE,
        FIRST,
        ALL
    }

    /// The content of the log after invalid bytes.
    enum Following {
        NOTHING,
        RECORDS,
        /// A valid batch follows the invalid bytes, its leader epoch matches the log's epoch
        /// history, and other replicas can repair this log.
        REPAIRABLE_RECORDS
    }

    /// The evidence about the place at which recovery is about to truncate the metadata log.
    ///
    /// @param isSegmentInSnapshot whether the latest snapshot covers all offsets of that segment
    /// @param isOffsetInSnapshot whether the latest snapshot covers the first offset to be removed
    /// @param wasFlushed whether that offset is known to have been flushed
    /// @param hasLaterRecords whether a valid batch or a segment with content follows
    /// @param wasOpen whether the log is known to have been open for appends when the node stopped
    public record MetadataCut(
            boolean isSegmentInSnapshot,
            boolean isOffsetInSnapshot,
            boolean wasFlushed,
            boolean hasLaterRecords,
            boolean wasOpen) {}

    /// The action for invalid bytes or an offset gap in the metadata log.
    public enum MetadataDecision {
        /// Truncate the log, because the removed bytes are the remains of an interrupted write.
        CUT,
        /// Drop the damaged segment of the metadata log, because a snapshot covers all its offsets.
        DROP_SEGMENT,
        /// Resume the metadata log after the latest snapshot, which covers the first damaged
        /// offset. Report a loss instead if the damage hides where the records after the snapshot
        /// begin.
        RESUME_AT_SNAPSHOT,
        /// Report that truncating the metadata log may remove committed records.
        REPORT_LOSS
    }

    /// The evidence about whether a log still has its newest records.
    public sealed interface LogEnd {}

    /// The end offset that a log has, and the one that it must at least have.
    ///
    /// @param flushedOffset the offset up to which the log is known to have been flushed
    public record EndOffset(long endOffset, long flushedOffset) implements LogEnd {}

    /// The evidence about whether a log's newest segment is missing. The [SegmentInventory], a file
    /// that lists the flushed segments, also names the segment after them, which must exist.
    ///
    /// @param trust how the previous process stopped
    /// @param isListed whether the log has an inventory that names such a segment
    /// @param exists whether the `.log` file of that segment, or of a later one, exists
    public record LastSegment(Trust trust, boolean isListed, boolean exists) implements LogEnd {}

    /// Decides whether a truncation of the metadata log is harmless, avoidable or a loss.
    public static MetadataDecision decide(MetadataCut cut) {
        if (cut.isSegmentInSnapshot()) {
            return MetadataDecision.DROP_SEGMENT;
        }
        // A power failure can keep a later unflushed batch and lose an earlier one. That explains
        // valid records after invalid bytes only if the log was open for appends.
        boolean isDamage = cut.wasFlushed() || (cut.hasLaterRecords() && !cut.wasOpen());
        if (!isDamage) {
            return MetadataDecision.CUT;
        }
        return cut.isOffsetInSnapshot()
                ? MetadataDecision.RESUME_AT_SNAPSHOT
                : MetadataDecision.REPORT_LOSS;
    }

    /// Whether the evidence proves that a log has lost its newest records.
    public static boolean isLoss(LogEnd evidence) {
        return switch (evidence) {
            case EndOffset end -> end.endOffset() < end.flushedOffset();
            // A missing last segment is reported only after a process crash. After a clean shutdown
            // the checkpointed recovery point reveals the loss, and after a power failure every log
            // is assumed to have lost records anyway.
            case LastSegment last ->
                    last.trust() == Trust.PAGE_CACHE && last.isListed() && !last.exists();
        };
    }

    static Decision decide(Evidence evidence) {
        return switch (evidence) {
            case Gap gap ->
                    gap.wasContiguous() && !gap.mayBeCompacted()
                            ? Decision.CUT_AND_SAVE
                            : Decision.KEEP;
            case MissingSegment segment -> decideOn(segment);
            case InvalidBytes bytes -> decideOn(bytes);
        };
    }

    private static Decision decideOn(MissingSegment segment) {
        boolean isDeliberate = segment.isOldest() && !segment.hasIndexes();
        boolean isExplained = !segment.isListed() && (segment.mayBeUnsynced() || isDeliberate);
        return segment.mayBeElsewhere() || isExplained ? Decision.KEEP : Decision.KEEP_AS_DAMAGED;
    }

    private static Decision decideOn(InvalidBytes bytes) {
        boolean isDamage = !bytes.mayBeTorn() || bytes.flushed() == Flushed.ALL;
        if (isDamage && bytes.following() == Following.REPAIRABLE_RECORDS) {
            return Decision.KEEP_AS_DAMAGED;
        }
        if (bytes.following() != Following.NOTHING || bytes.flushed() != Flushed.NONE) {
            return Decision.CUT_AND_SAVE;
        }
        return bytes.mayBeTorn() || bytes.mayBePreallocated()
                ? Decision.CUT
                : Decision.CUT_AND_SAVE;
    }
}
