package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.PartitionRegistration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prepares a leader for a planned leader change, so that its successor has every acknowledged
/// record, even with `acks=1`.
///
/// ```
///        a change is due              the successors reach           they have all that
///                                     the log end of that time       was acknowledged
///   idle --------------> catching up -----------------------> holding -------------> ready
/// ```
///
/// From `holding` on, appends continue, but are acknowledged only when all possible successors have
/// them. The partition thus stays writable if the controller is unavailable. The step before keeps
/// a follower that has already stalled from delaying any producer. An *urgent* change skips that
/// step, because it takes place at a deadline even if this leader is not ready.
///
/// A hold ends only when no reason for a leader change is left. A new leader epoch of the same
/// leader ends none of these reasons:
///
/// | reason | urgent | lasts until |
/// | --- | --- | --- |
/// | a reassignment removes the leader | no | it no longer does, or the controller declines |
/// | the controller plans an election | if it has a deadline | the controller declines |
/// | the replica is withdrawn | yes | no other replica is in sync |
/// | the broker shuts down | yes | the process exits, so it covers later leaderships too |
@OwnedBy("the partition's lock")
final class Handover {
    private static final int NONE = -1;

    private final Followers followers;
    // Null unless this broker is the leader.
    private @Nullable PartitionRegistration registration;
    private boolean isRequested;
    private boolean isRequestUrgent;
    private boolean isShuttingDown;
    private boolean isResigning;
    // The partition epoch in which the controller has left this leader in place, or NONE.
    private int declinedEpoch = NONE;
    private List<Integer> successors = List.of();
    // The offset that the successors must reach next, or NONE while idle. While holding, no record
    // from this offset on has been acknowledged.
    private long targetOffset = NONE;
    private volatile boolean isHolding;

    Handover(Followers followers) {
        this.followers = followers;
    }

    /// Begins a leader epoch.
    void begin(PartitionRegistration first, Leadership.Leading leading, PartitionLog records) {
        // An only replica has no successor, and sends no proposal that the controller could
        // decline.
        if (registration == null || first.replicas().size() == 1) {
            dropRequest();
            isResigning = false;
            cancel();
        }
        registration = first;
        successors = first.isr();
        holdIfUrgent(leading, records);
    }

    /// Notes that this broker is not the leader.
    void end() {
        registration = null;
    }

    void update(PartitionRegistration newer) {
        registration = newer;
    }

    /// Notes that the controller plans an election.
    void request(boolean isUrgent) {
        isRequested = true;
        isRequestUrgent |= isUrgent;
    }

    private void dropRequest() {
        isRequested = false;
        isRequestUrgent = false;
    }

    /// Notes that the broker is about to request a controlled shutdown.
    void shutDown() {
        isShuttingDown = true;
    }

    /// Notes whether the broker is about to withdraw this replica.
    void resign(boolean resigns) {
        isResigning = resigns;
    }

    /// Notes that the controller has accepted a proposal without replacing this leader.
    void onDeclined(int partitionEpoch) {
        dropRequest();
        declinedEpoch = partitionEpoch;
    }

    private boolean isUrgent() {
        return isShuttingDown || isResigning || isRequestUrgent;
    }

    /// Whether any reason for a leader change is known.
    boolean isPlanned() {
        return isUrgent() || isRequested || targetOffset != NONE;
    }

    /// Starts the hold of an urgent change. Unlike [#prepare], it may be called while a proposal is
    /// pending.
    void holdIfUrgent(Leadership.Leading leading, PartitionLog records) {
        if (isUrgent() && !isHolding) {
            successors = leading.maximalIsr();
            hold(records);
        }
    }

    /// Whether the controller may replace this leader in response to a proposal of `isr`.
    boolean isDue(Leadership.Leading leading, List<Integer> isr) {
        return isRequested
                || (registration != null
                        && registration.mayRemoveLeader(isr)
                        && (leading.partitionEpoch() != declinedEpoch
                                || !isr.equals(leading.isr())));
    }

    /// Advances the preparation, or cancels it if no leader change is planned any longer.
    ///
    /// @return whether `isr` may be proposed now
    boolean prepare(Leadership.Leading leading, List<Integer> isr, PartitionLog records) {
        if (!isUrgent() && !isDue(leading, isr)) {
            cancel();
            return true;
        }
        successors = isr;
        if (targetOffset == NONE) {
            targetOffset = records.logEndOffset();
        }
        if (!isHolding && replicatedOffset(records) >= targetOffset) {
            hold(records);
        }
        return isReady(records);
    }

    private void hold(PartitionLog records) {
        // In this order, an append that does not see the flag is below the target.
        isHolding = true;
        targetOffset = records.logEndOffset();
        ReplicaMoment.HANDOVER_HOLDING.reach();
    }

    private void cancel() {
        if (targetOffset != NONE) {
            targetOffset = NONE;
            isHolding = false;
            ReplicaMoment.HANDOVER_CANCELED.reach();
        }
    }

    boolean isReady(PartitionLog records) {
        return isHolding && replicatedOffset(records) >= targetOffset;
    }

    /// Whether acknowledgements must wait for [#release]. May be called without the lock. It stays
    /// true after the leader change, for the appends that overlapped it.
    boolean isHolding() {
        return isHolding;
    }

    /// Returns the offset below which records may now be acknowledged with `acks=1`.
    long release(PartitionLog records) {
        if (!isHolding) {
            return records.committableOffset();
        }
        targetOffset = Math.max(targetOffset, replicatedOffset(records));
        return Math.min(targetOffset, records.committableOffset());
    }

    private long replicatedOffset(PartitionLog records) {
        long common = records.logEndOffset();
        for (int successor : successors) {
            FollowerProgress follower = followers.get(successor);
            if (follower != null) {
                common = Math.min(common, follower.endOffset());
            }
        }
        // A member of the ISR has the committed records even before its first fetch.
        return Math.max(common, records.highWatermark());
    }
}
