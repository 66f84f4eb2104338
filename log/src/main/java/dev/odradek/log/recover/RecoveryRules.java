package dev.odradek.log.recover;

/// Decides what recovery does where the valid batches of a scanned segment end before the log does.
/// The first row that applies decides.
///
/// | finding | evidence | decision |
/// | --- | --- | --- |
/// | a gap before the next segment | the segments are known to have been contiguous | cut and save |
/// | | otherwise, because compaction leaves such gaps | keep |
/// | invalid bytes | they are no torn write, and a repair is possible | keep as damaged |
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
            case InvalidBytes bytes -> decideOn(bytes);
        };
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
