package dev.odradek.broker.simulation.invariant;

import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The records that were deleted from the start of one partition.
public final class DeletedPrefix {
    public static final NamedInvariant DELETED_STAY_DELETED =
            NamedInvariant.of("DeletedRecordsStayDeleted");

    // The brokers that had to store `acknowledged` before the response.
    private final Set<Integer> holders = new TreeSet<>();
    private long requested;
    private long acknowledged;
    private long highestLogStart;
    private boolean mayExpire;
    private boolean mayBeRevived;

    void onRequested(long offset) {
        requested = Math.max(requested, offset);
    }

    /// @param liveReplicas the replicas that were certainly alive during the whole request
    void onAcknowledged(long offset, List<Integer> liveReplicas) {
        if (offset > acknowledged) {
            acknowledged = offset;
            holders.clear();
            holders.addAll(liveReplicas);
        }
    }

    /// @param hasRetention whether the settings let records expire within a run
    void onLogStart(long offset, boolean hasRetention) {
        highestLogStart = Math.max(highestLogStart, offset);
        mayExpire |= hasRetention;
    }

    void onCheckpointLost(int brokerId) {
        holders.remove(brokerId);
        mayBeRevived = true;
    }

    void retainHolders(List<Integer> replicas) {
        holders.retainAll(replicas);
    }

    /// @throws ViolationException if the new leader serves records that it has deleted
    void onElected(TopicPartition partition, int leaderId, long logStart, boolean hasLostRecords) {
        ViolationException.check(
                logStart >= acknowledged
                        || Exemption.DELETION_MISSED.appliesIf(!holders.contains(leaderId))
                        || Exemption.PERMITTED_LOSS.appliesIf(hasLostRecords),
                DELETED_STAY_DELETED,
                "broker %d leads %s from offset %d, although it deleted the records before %d",
                leaderId,
                partition,
                logStart,
                acknowledged);
        acknowledged = Math.min(acknowledged, logStart);
    }

    /// Returns the offset before which records may be missing. Without retention, only a request
    /// justifies that.
    long retainedFrom() {
        return mayExpire ? Math.max(highestLogStart, requested) : requested;
    }

    long requested() {
        return requested;
    }

    /// Whether a lost checkpoint may have brought back a deleted record.
    boolean mayBeRevived(long offset) {
        return mayBeRevived && offset < requested;
    }
}
