package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.DelaySample.Delay;
import dev.odradek.broker.partition.FollowerDelays.Activity;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.log.PartitionLog;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Measures the delays of a partition's followers, and holds a slow one out of the ISR, so that
/// commits do not wait for it.
///
/// ```
///          a slow follower           it has recovered, another member          it has joined,
///          delays the partition      has left, or a hold is not safe           or is out of sync
///   none ----------------------> held -------------------------------> returning ---------> none
/// ```
///
/// Commits still wait for the whole ISR, because a controller may elect any member. The follower
/// leaves and joins by ordinary ISR changes. A hold outlasts a new epoch of the same leader,
/// because below `metadata.version` 3.6-IV0 the shrink itself begins one.
@OwnedBy("the partition's lock")
final class FollowerHold {
    private static final int NONE = -1;
    private static final int MEMBERS_MIN = 2;

    private final ReplicaContext context;
    private final Followers followers;
    private final Handover handover;
    private boolean isWatched;
    private boolean hasUnsampledAppend;
    private long appendedMs;
    private @Nullable DelaySample sample;
    // The follower that is held or returning, or NONE.
    private volatile int brokerId = NONE;
    // The other ISR members, and the time, when the hold began.
    private List<Integer> others = List.of();
    private long heldSinceMs;

    /// The state of the partition, as far as a hold depends on it.
    ///
    /// @param leaderEnd the log end offset excluding any append in progress
    /// @param isChanging whether an ISR change is pending
    record Situation(
            Leading leading,
            PartitionLog records,
            long leaderEnd,
            boolean isReassigning,
            boolean isChanging) {}

    FollowerHold(ReplicaContext context, Followers followers, Handover handover) {
        this.context = context;
        this.followers = followers;
        this.handover = handover;
    }

    /// The follower that is held or returning, or -1. May be called without the lock.
    int brokerId() {
        return brokerId;
    }

    private boolean isActive() {
        return brokerId != NONE;
    }

    /// Discards the measurements, because the followers start again in a new leader epoch.
    void begin() {
        sample = null;
        hasUnsampledAppend = false;
    }

    /// Notes that this broker is not the leader.
    void end() {
        begin();
        forget();
    }

    /// Notes an append, and returns whether [FollowerDelays] must start to watch the partition.
    boolean onAppend(Leading leading, long nowMs) {
        appendedMs = nowMs;
        hasUnsampledAppend = true;
        if (isWatched || leading.isr().size() <= MEMBERS_MIN || !context.delays().isEnabled()) {
            return false;
        }
        isWatched = true;
        return true;
    }

    void onFetch() {
        if (sample != null) {
            sample.onFetch();
        }
    }

    /// See [FollowerDelays.Source#visit].
    ///
    /// @param now null if this broker is no longer the leader
    Activity visit(@Nullable Situation now, long sinceMs, long nowMs) {
        if (now == null || !context.delays().isEnabled()) {
            end();
        } else {
            if (isActive() && !context.delays().isSlow(brokerId, nowMs)) {
                release();
            }
            measure(now, sinceMs, nowMs);
            if (sample == null && hasUnsampledAppend) {
                hasUnsampledAppend = false;
                sample =
                        new DelaySample(
                                now.leaderEnd(), appendedMs, followers.all(), context.brokers());
                measure(now, sinceMs, nowMs);
            }
        }
        isWatched = isActive() || sample != null;
        return isActive() ? Activity.HOLDING : isWatched ? Activity.SAMPLING : Activity.IDLE;
    }

    private void measure(Situation now, long sinceMs, long nowMs) {
        DelaySample open = sample;
        if (open == null) {
            return;
        }
        open.retain(id -> id == brokerId || now.leading().isr().contains(id));
        for (FollowerProgress follower : followers.all()) {
            if (open.delayOf(follower.brokerId(), sinceMs, nowMs) instanceof Delay delay
                    && context.delays().report(delay, nowMs)) {
                tryHold(follower, delay, now, nowMs);
            }
        }
        if (open.isComplete(nowMs)) {
            sample = null;
        }
    }

    private void tryHold(FollowerProgress follower, Delay delay, Situation now, long nowMs) {
        if (!followers.holdsOut()
                && !now.isChanging()
                && followers.isCaughtUp(follower, now.leaderEnd())
                && follower.isAvailable(context.brokers())
                && isSafe(follower.brokerId(), now)
                && context.delays().tryHold(delay, now.records().topicPartition())) {
            brokerId = follower.brokerId();
            others = membersExcept(brokerId, now.leading());
            heldSinceMs = nowMs;
            followers.holdOut(brokerId);
        }
    }

    /// Ends a hold that is no longer safe, and forgets a follower that has returned or is out of
    /// sync anyway.
    void review(Situation now) {
        FollowerProgress follower = followers.get(brokerId);
        if (follower == null || !follower.isAvailable(context.brokers())) {
            forget();
            return;
        }
        if (!now.leading().isr().containsAll(others) || !isSafe(brokerId, now)) {
            release();
        }
        boolean isCaughtUp = followers.isCaughtUp(follower, now.leaderEnd());
        // Leaving the ISR can reset the caught-up time, so a held follower has the full lag time.
        boolean isOver =
                followers.holdsOut()
                        ? !isCaughtUp
                                && context.clock().monotonicMs() - heldSinceMs
                                        > context.lagMsMax().getAsLong()
                        : !now.isChanging()
                                && (!isCaughtUp || now.leading().isr().contains(brokerId));
        if (isOver) {
            forget();
        }
    }

    private void release() {
        followers.holdOutNone();
    }

    private void forget() {
        release();
        brokerId = NONE;
    }

    private boolean isSafe(int slowId, Situation now) {
        List<Integer> remaining = membersExcept(slowId, now.leading());
        return remaining.size() >= membersMin(now)
                && !hasUnfitMember(remaining, now.leaderEnd())
                && !losesSecondRack(remaining, slowId)
                && !now.isReassigning()
                && !handover.isPlanned()
                // Throttles spare only ISR members, so the follower might never catch up again.
                && !context.delays().isThrottled(now.records().topicPartition().topic());
    }

    private static int membersMin(Situation now) {
        return Math.max(MEMBERS_MIN, PartitionLeader.minInsync(now.leading(), now.records()));
    }

    private static List<Integer> membersExcept(int slowId, Leading leading) {
        List<Integer> members = new ArrayList<>(leading.isr());
        members.remove((Integer) slowId);
        return members;
    }

    private boolean hasUnfitMember(List<Integer> members, long leaderEnd) {
        for (int member : members) {
            if (!context.brokers().isEligible(member)
                    || (followers.get(member) instanceof FollowerProgress follower
                            && !followers.isCaughtUp(follower, leaderEnd))) {
                return true;
            }
        }
        return false;
    }

    private boolean losesSecondRack(List<Integer> remaining, int slowId) {
        return !spansRacks(remaining) && spansRacks(List.of(context.brokerId(), slowId));
    }

    private boolean spansRacks(List<Integer> members) {
        return members.stream().map(context.brokers()::rack).distinct().count() > 1;
    }
}
