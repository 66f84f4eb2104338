package dev.odradek.broker.simulation.invariant;

import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The records that may be deleted from the start of one partition. Only a cause that the checks
/// have seen themselves adds to them, and never the log start offset of a replica.
public final class DeletedPrefix {
    public static final NamedInvariant DELETED_STAY_DELETED =
            NamedInvariant.of("DeletedRecordsStayDeleted");

    /// No replica starts after a record that no request, retention limit or newer share state
    /// covers. Compaction is no cause, because it keeps the base offset of the first segment.
    public static final NamedInvariant LOG_START_JUSTIFIED = NamedInvariant.of("LogStartJustified");

    // The brokers that had to store `acknowledged` before the response.
    private final Set<Integer> holders = new TreeSet<>();
    private long retainedFrom;
    private long acknowledged;
    // Whether a loss since then has reached below `acknowledged`, so that replicas start lower.
    private boolean isUndercut;
    private boolean mayBeRevived;

    void discardBefore(long offset) {
        retainedFrom = Math.max(retainedFrom, offset);
    }

    /// @param liveReplicas the replicas that were certainly alive during the whole request
    void onAcknowledged(long offset, List<Integer> liveReplicas) {
        if (offset > acknowledged) {
            acknowledged = offset;
            isUndercut = false;
            holders.clear();
            holders.addAll(liveReplicas);
        }
    }

    /// @throws ViolationException if a replica has deleted records without a cause
    void checkLogStart(TopicPartition partition, int brokerId, long logStart) {
        ViolationException.check(
                logStart <= retainedFrom,
                LOG_START_JUSTIFIED,
                "%s starts at offset %d on broker %d, although nothing permits the deletion of offset %d",
                partition,
                logStart,
                brokerId,
                retainedFrom);
    }

    void onLoss(long fromOffset) {
        isUndercut |= fromOffset < acknowledged;
    }

    void onCheckpointLost(int brokerId) {
        holders.remove(brokerId);
        mayBeRevived = true;
    }

    void retainHolders(List<Integer> replicas) {
        holders.retainAll(replicas);
    }

    /// @throws ViolationException if the new leader serves records that it has deleted
    void onElected(TopicPartition partition, int leaderId, long logStart) {
        ViolationException.check(
                logStart >= acknowledged
                        || Exemption.DELETION_MISSED.appliesIf(!holders.contains(leaderId))
                        || Exemption.PERMITTED_LOSS.appliesIf(isUndercut),
                DELETED_STAY_DELETED,
                "broker %d leads %s from offset %d, although it deleted the records before %d",
                leaderId,
                partition,
                logStart,
                acknowledged);
        acknowledged = Math.min(acknowledged, logStart);
    }

    /// Returns the offset before which records may be missing.
    long retainedFrom() {
        return retainedFrom;
    }

    /// Whether a lost checkpoint may have brought back a deleted record.
    boolean mayBeRevived(long offset) {
        return mayBeRevived && offset < retainedFrom;
    }
}
