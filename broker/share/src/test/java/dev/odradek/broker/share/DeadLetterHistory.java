package dev.odradek.broker.share;

import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.message.WriteShareGroupStateRequest.PartitionData;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/// Records what the members, the share coordinator and the dead-letter topic observed of one
/// share-partition, and checks the invariants of dead-letter topics.
public final class DeadLetterHistory {
    /// A record that is archived by rejection or by the delivery limit is in the dead-letter topic.
    /// Records that were deleted from the log first are exempt.
    public static final NamedInvariant AT_LEAST_ONCE = NamedInvariant.of("DeadLetterAtLeastOnce");

    /// The dead-letter topic has no record that was accepted, and only records that a member
    /// rejected or that reached the delivery limit.
    public static final NamedInvariant NOT_ACCEPTED =
            NamedInvariant.of("AcceptedNeverDeadLettered");

    /// Neither a transaction marker nor an offset that was compacted before its delivery has a
    /// dead-letter record.
    public static final NamedInvariant NO_GAP = NamedInvariant.of("NoDeadLetterForGap");

    /// A record reaches the dead-letter topic only after ARCHIVING was stored for it.
    static final NamedInvariant STORED_FIRST = NamedInvariant.of("ArchivingStoredFirst");

    /// Once faults stop, every record leaves ARCHIVING.
    static final NamedInvariant ARCHIVING_ENDS = NamedInvariant.of("NothingStaysArchiving");

    /// No record enters ARCHIVING while dead-letter topics are disabled.
    static final NamedInvariant VERSION_KEPT = NamedInvariant.of("NoArchivingBelowVersion2");

    /// The time that a change may need to reach the share coordinator after it was made.
    private static final long IN_FLIGHT_MS_MAX = 200;

    private final Set<Long> accepted = new HashSet<>();
    private final Set<Long> rejected = new HashSet<>();
    private final Set<Long> letters = new HashSet<>();
    private final Set<Long> everArchiving = new HashSet<>();
    private final TreeSet<Long> archiving = new TreeSet<>();

    /// The delivered records that the share coordinator does not know to be complete.
    private final TreeSet<Long> open = new TreeSet<>();

    private long deletedBefore;
    private boolean wasDisabled;
    private long disabledSinceMs = Long.MAX_VALUE;

    void setEnabled(boolean isEnabled, long nowMs) {
        wasDisabled |= !isEnabled;
        disabledSinceMs = isEnabled ? Long.MAX_VALUE : Math.min(disabledSinceMs, nowMs);
    }

    void deletedBefore(long offset) {
        deletedBefore = Math.max(deletedBefore, offset);
    }

    void delivered(long first, long last) {
        for (long offset = first; offset <= last; offset++) {
            open.add(offset);
        }
    }

    void rejectionSent(long first, long last) {
        for (long offset = first; offset <= last; offset++) {
            rejected.add(offset);
        }
    }

    /// Records that the dead-letter topic has received a record.
    void written(long offset, boolean hasReachedLimit) {
        letters.add(offset);
        check(!accepted.contains(offset), NOT_ACCEPTED, offset, "is in the dead-letter topic");
        check(
                hasReachedLimit || rejected.contains(offset),
                NOT_ACCEPTED,
                offset,
                "was never rejected");
        check(everArchiving.contains(offset), STORED_FIRST, offset, "was never ARCHIVING");
    }

    /// Records a successful write to the share coordinator.
    void stored(PartitionData write, long nowMs) {
        for (var batch : write.stateBatches()) {
            for (long offset = batch.firstOffset(); offset <= batch.lastOffset(); offset++) {
                switch (RecordState.of(batch.deliveryState())) {
                    case ACKNOWLEDGED -> {
                        check(
                                !letters.contains(offset),
                                NOT_ACCEPTED,
                                offset,
                                "was accepted too late");
                        accepted.add(offset);
                        completed(offset);
                    }
                    case ARCHIVING -> {
                        check(
                                nowMs - IN_FLIGHT_MS_MAX <= disabledSinceMs,
                                VERSION_KEPT,
                                offset,
                                "is ARCHIVING");
                        everArchiving.add(offset);
                        archiving.add(offset);
                    }
                    case ARCHIVED -> completed(offset);
                    case AVAILABLE, ACQUIRED -> {}
                }
            }
        }
        new TreeSet<>(open.headSet(write.startOffset())).forEach(this::completed);
    }

    private void completed(long offset) {
        boolean needsLetter =
                !accepted.contains(offset)
                        && !Exemption.DELETED_BEFORE_DEAD_LETTER.appliesIf(offset < deletedBefore)
                        && !Exemption.DEAD_LETTERS_WERE_DISABLED.appliesIf(
                                wasDisabled && !everArchiving.contains(offset));
        check(
                !needsLetter || letters.contains(offset),
                AT_LEAST_ONCE,
                offset,
                "has no dead-letter record");
        open.remove(offset);
        archiving.remove(offset);
    }

    /// Checks the final state, after the group has had time to complete all records.
    void checkFinished() {
        Long stuck = archiving.ceiling(deletedBefore);
        ViolationException.check(
                stuck == null, ARCHIVING_ENDS, "records %s stay ARCHIVING", archiving);
    }

    private static void check(boolean holds, NamedInvariant invariant, long offset, String what) {
        ViolationException.check(holds, invariant, "record %d %s", offset, what);
    }
}
