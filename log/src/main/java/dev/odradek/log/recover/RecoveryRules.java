package dev.odradek.log.recover;

/// Decides what recovery does where the valid batches end before the log does. The first row that
/// applies decides.
///
/// | finding | evidence | decision |
/// | --- | --- | --- |
/// | a gap before the next segment | the segments are known to have been contiguous | cut and save |
/// | | otherwise, because compaction leaves such gaps | keep |
/// | a missing `.log` file | its records may be elsewhere | keep |
/// | | the [SegmentInventory] lists it | keep as damaged |
/// | | a crash explains it | keep |
/// | | it was the oldest, and its indexes are gone too, as when an operator frees a disk | keep |
/// | | otherwise | keep as damaged |
/// | invalid bytes outside the [CrashWindow], in a closed segment | | keep as damaged |
/// | other invalid bytes | they are no torn write, and a repair is possible | keep as damaged |
/// | | records follow, or the bytes were flushed | cut and save |
/// | | they may be a torn write, or space that Kafka has preallocated | cut |
/// | | otherwise | cut and save |
final class RecoveryRules {
    private RecoveryRules() {}

    enum Decision {
        KEEP,
        /// The bytes stay in the log, and reads of their offsets fail until a repair.
        KEEP_AS_DAMAGED,
        /// The log ends here.
        CUT,
        /// The log ends here, and the rest is kept as [DamagedFiles].
        CUT_AND_SAVE
    }

    sealed interface Evidence {}

    /// @param wasContiguous whether the next segment is known to have started where this one ended
    /// @param mayBeCompacted whether there is any sign that the log was compacted since
    record Gap(boolean wasContiguous, boolean mayBeCompacted) implements Evidence {}

    /// @param isListed whether the [SegmentInventory] lists it
    /// @param hasIndexes whether indexes remain, and not only an entry in the manifest
    /// @param mayBeUnsynced whether a crash may have interrupted its creation or deletion
    /// @param mayBeElsewhere whether an earlier segment or remote storage may have its records
    record MissingSegment(
            boolean isListed,
            boolean isOldest,
            boolean hasIndexes,
            boolean mayBeUnsynced,
            boolean mayBeElsewhere)
            implements Evidence {}

    /// @param mayBeTorn whether this kind of crash can leave such bytes in unflushed records
    /// @param mayBePreallocated whether they are longer than any damage that a scan can cross
    record InvalidBytes(
            Flushed flushed, Following following, boolean mayBeTorn, boolean mayBePreallocated)
            implements Evidence {}

    /// The part of the affected offsets that is known to have been flushed.
    enum Flushed {
        NONE,
        FIRST,
        ALL
    }

    /// The content of the log after invalid bytes.
    enum Following {
        NOTHING,
        RECORDS,
        /// A valid batch whose leader epoch is known, in a log that other replicas can repair.
        REPAIRABLE_RECORDS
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
