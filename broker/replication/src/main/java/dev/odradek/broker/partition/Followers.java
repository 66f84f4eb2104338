package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.PartitionRegistration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A leader's view of its followers, and the decisions based on it: how far the high watermark may
/// advance, and which replicas join or leave the ISR.
@OwnedBy("the partition's lock")
final class Followers {
    private static final int NONE = -1;

    private final ReplicaContext context;
    private List<FollowerProgress> all = List.of();
    // The follower that a FollowerHold keeps out of the ISR, or NONE.
    private int heldId = NONE;

    Followers(ReplicaContext context) {
        this.context = context;
    }

    /// Starts a leader epoch. All follower progress is discarded. ISR members count as caught up
    /// now, so they have the full maximum lag time to send their first fetch.
    void begin(Leadership.Leading leading, PartitionRegistration registration) {
        all = List.of();
        updateReplicas(leading, registration);
    }

    /// Updates the replica set, keeping the progress of the replicas that remain.
    void updateReplicas(Leadership.Leading leading, PartitionRegistration registration) {
        long nowMs = context.clock().monotonicMs();
        List<FollowerProgress> updated = new ArrayList<>(leading.replicas().size());
        for (int replica : leading.replicas()) {
            if (replica != context.brokerId()) {
                FollowerProgress known = get(replica);
                long caughtUpMs =
                        leading.isr().contains(replica)
                                ? nowMs
                                : FollowerProgress.NEVER_CAUGHT_UP_MS;
                FollowerProgress follower =
                        known == null ? new FollowerProgress(replica, caughtUpMs) : known;
                follower.setDirectory(registration.directory(replica));
                updated.add(follower);
            }
        }
        all = updated;
    }

    /// Resets the caught-up time of followers that the controller removed from the ISR, so that
    /// they do not hold back the high watermark until they catch up again.
    void onRemovedFromIsr(List<Integer> removed) {
        for (FollowerProgress follower : all) {
            if (removed.contains(follower.brokerId())) {
                follower.resetCaughtUp();
            }
        }
    }

    void end() {
        all = List.of();
    }

    List<FollowerProgress> all() {
        return all;
    }

    /// Makes a follower leave the ISR and stay outside, even if it is caught up.
    void holdOut(int brokerId) {
        heldId = brokerId;
    }

    void holdOutNone() {
        heldId = NONE;
    }

    boolean holdsOut() {
        return heldId != NONE;
    }

    private boolean isHeldOut(FollowerProgress follower) {
        return follower.brokerId() == heldId;
    }

    /// @return null if `brokerId` is not a follower
    @Nullable FollowerProgress get(int brokerId) {
        for (FollowerProgress follower : all) {
            if (follower.brokerId() == brokerId) {
                return follower;
            }
        }
        return null;
    }

    /// Called just before the log grows beyond `leaderEnd`.
    void onAppend(long leaderEnd, long nowMs) {
        for (FollowerProgress follower : all) {
            follower.onAppend(leaderEnd, nowMs);
        }
    }

    /// Returns the lowest log end offset among the ISR members, the replicas in a pending ISR
    /// expansion, and the replicas about to join the ISR.
    ///
    /// @param ownOffset the offset that counts for the leader's own replica
    /// @param leaderEnd the leader's log end offset
    long minEndOffset(Leadership.Leading leading, long ownOffset, long leaderEnd) {
        long common = ownOffset;
        for (FollowerProgress follower : all) {
            if (follower.endOffset() < common
                    && (leading.maximalIsr().contains(follower.brokerId())
                            || isAboutToJoin(follower, leaderEnd))) {
                common = follower.endOffset();
            }
        }
        return common;
    }

    /// Whether the high watermark waits for a follower that is not in the ISR yet.
    boolean isAboutToJoin(int brokerId, long leaderEnd) {
        FollowerProgress follower = get(brokerId);
        return follower != null && isAboutToJoin(follower, leaderEnd);
    }

    /// Whether the follower is caught up and eligible for the ISR. Eligibility is checked because
    /// an ineligible replica must not hold back the high watermark (KAFKA-15021). Neither must one
    /// that is held out.
    private boolean isAboutToJoin(FollowerProgress follower, long leaderEnd) {
        return !isHeldOut(follower)
                && isCaughtUp(follower, leaderEnd)
                && follower.isEligible(context.brokers());
    }

    boolean isCaughtUp(FollowerProgress follower, long leaderEnd) {
        return follower.isCaughtUp(
                leaderEnd, context.clock().monotonicMs(), context.lagMsMax().getAsLong());
    }

    /// Returns the low watermark: the greatest offset below which no live replica has records.
    long lowWatermark(long ownStart) {
        long common = ownStart;
        for (FollowerProgress follower : all) {
            if (follower.startOffset() < common && context.brokers().isAlive(follower.brokerId())) {
                common = follower.startOffset();
            }
        }
        return common;
    }

    /// Returns the in-sync followers that have `offset`, by descending log end offset.
    List<InSyncFollower> inSyncWithOffset(Leadership.Leading leading, long offset, long leaderEnd) {
        long nowMs = context.clock().monotonicMs();
        return all.stream()
                .filter(follower ->
                        leading.isr().contains(follower.brokerId())
                                && follower.endOffset() >= offset
                                && follower.startOffset() <= offset)
                .sorted(
                        Comparator.comparingLong(FollowerProgress::endOffset)
                                .thenComparingLong(FollowerProgress::caughtUpMs)
                                .reversed())
                .map(follower -> follower.snapshot(leaderEnd, nowMs))
                .toList();
    }

    /// Returns the ISR plus the followers that have reached the high watermark and the start of
    /// this epoch (KAFKA-7128), and would not immediately drop out again. A follower that has
    /// missed a DeleteRecords request must also have adopted the log start offset.
    ///
    /// @return null if no follower should join
    @Nullable List<Integer> expandedIsr(
            Leadership.Leading leading, long leaderStart, long highWatermark, long leaderEnd) {
        List<Integer> expandedIsr = null;
        for (FollowerProgress follower : all) {
            if (follower.endOffset() >= highWatermark
                    && follower.endOffset() >= leading.startOffset()
                    && !leading.isr().contains(follower.brokerId())
                    && isAboutToJoin(follower, leaderEnd)
                    && !follower.awaitsStart(leaderStart, context.clock().monotonicMs())) {
                expandedIsr = expandedIsr == null ? new ArrayList<>(leading.isr()) : expandedIsr;
                expandedIsr.add(follower.brokerId());
            }
        }
        return expandedIsr;
    }

    /// Returns the ISR without the followers that have lagged for too long, or are held out.
    ///
    /// @return null if no follower should leave
    @Nullable List<Integer> shrunkIsr(Leadership.Leading leading, long leaderEnd) {
        long nowMs = context.clock().monotonicMs();
        long lagMsMax = context.lagMsMax().getAsLong();
        List<Integer> shrunkIsr = null;
        for (FollowerProgress follower : all) {
            if (leading.isr().contains(follower.brokerId())
                    && (isHeldOut(follower) || !follower.isCaughtUp(leaderEnd, nowMs, lagMsMax))) {
                shrunkIsr = shrunkIsr == null ? new ArrayList<>(leading.isr()) : shrunkIsr;
                shrunkIsr.remove((Integer) follower.brokerId());
            }
        }
        return shrunkIsr;
    }

    /// Pairs the members of an ISR with their broker epochs, for the controller to validate.
    List<IsrProposals.Member> members(List<Integer> isr) {
        List<IsrProposals.Member> members = new ArrayList<>(isr.size());
        for (int member : isr) {
            FollowerProgress follower = get(member);
            members.add(
                    new IsrProposals.Member(
                            member,
                            follower == null
                                    ? context.brokers().epoch(member)
                                    : follower.brokerEpoch()));
        }
        return members;
    }

    /// The log end offsets of the followers, for logging.
    @Override
    public String toString() {
        var text = new StringBuilder();
        for (FollowerProgress follower : all) {
            text.append(text.isEmpty() ? "" : ", ")
                    .append(follower.brokerId())
                    .append(" at offset ")
                    .append(follower.endOffset());
        }
        return text.toString();
    }
}
