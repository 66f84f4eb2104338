package dev.odradek.broker.partition;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.broker.partition.DelayedOperations.Completed;
import dev.odradek.broker.partition.FollowerDelays.Activity;
import dev.odradek.broker.partition.FollowerHold.Situation;
import dev.odradek.broker.partition.IsrProposals.Proposal;
import dev.odradek.broker.partition.IsrProposals.Result;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.PartitionLeader.Change;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the decisions of [PartitionLeader] on follower fetches, timers and responses of the
/// controller. Each event is decided under the partition's lock. Waiters are notified and ISR
/// changes are proposed after it is released.
final class IsrUpdater {
    private final PartitionState state;

    IsrUpdater(PartitionState state) {
        this.state = state;
    }

    ErrorCode onFollowerFetch(FollowerFetch fetch) {
        List<CommitWaiter> deleted;
        Completed completed;
        Change change;
        state.lock.lock();
        try {
            ErrorCode error = state.checkLeader(fetch.currentLeaderEpoch());
            if (error != ErrorCode.NONE || !(state.leadership() instanceof Leading leading)) {
                return error;
            }
            error = state.leader.onFetch(fetch, state.log());
            if (error != ErrorCode.NONE) {
                return error;
            }
            deleted = state.completedDeletions();
            change = state.leader.expand(leading, state.log());
            completed = commit(leading, change);
        } finally {
            state.lock.unlock();
        }
        OffsetWaiters.notifyWaiters(deleted, ErrorCode.NONE);
        state.notifier.notifyCompleted(completed);
        propose(change);
        return ErrorCode.NONE;
    }

    void checkFollowers() {
        if (!(state.leadership() instanceof Leading known) || known.replicas().size() == 1) {
            return;
        }
        List<CommitWaiter> deleted;
        Completed completed;
        Change change;
        state.lock.lock();
        try {
            if (!(state.leadership() instanceof Leading leading)) {
                return;
            }
            if (state.hasFollowerHold()) {
                state.leader.hold().review(situation(leading));
            }
            deleted = state.completedDeletions();
            change = state.leader.expand(leading, state.log());
            if (change == null) {
                change = state.leader.shrink(leading, state.log(), state.leaderEnd());
            }
            completed = commit(leading, change);
        } finally {
            state.lock.unlock();
        }
        OffsetWaiters.notifyWaiters(deleted, ErrorCode.NONE);
        state.notifier.notifyCompleted(completed);
        propose(change);
    }

    /// See [FollowerDelays.Source#visit].
    Activity checkDelays(long sinceMs, long nowMs) {
        boolean hadHold;
        Activity activity;
        state.lock.lock();
        try {
            hadHold = state.hasFollowerHold();
            Situation now =
                    state.leadership() instanceof Leading leading ? situation(leading) : null;
            activity = state.leader.hold().visit(now, sinceMs, nowMs);
        } finally {
            state.lock.unlock();
        }
        if (hadHold || activity == Activity.HOLDING) {
            checkFollowers();
        }
        return activity;
    }

    @GuardedBy("state.lock")
    private Situation situation(Leading leading) {
        return new Situation(
                leading,
                state.log(),
                state.leaderEnd(),
                state.registration() instanceof PartitionRegistration known
                        && known.isReassigning(),
                state.leader.hasPendingProposal());
    }

    void startHandover(Consumer<Handover> start) {
        state.lock.lock();
        try {
            start.accept(state.leader.handover());
            if (state.leadership() instanceof Leading leading) {
                state.leader.handover().holdIfUrgent(leading, state.log());
            }
        } finally {
            state.lock.unlock();
        }
        checkFollowers();
    }

    boolean isReadyForHandover() {
        state.lock.lock();
        try {
            return !(state.leadership() instanceof Leading leading)
                    || leading.maximalIsr().size() == 1
                    // Without the returning follower, the successor's ISR may be too small.
                    || (state.leader.handover().isReady(state.log()) && !state.hasFollowerHold());
        } finally {
            state.lock.unlock();
        }
    }

    /// Advances the high watermark, after first applying the maximal ISR of `change`.
    @GuardedBy("state.lock")
    private Completed commit(Leading leading, @Nullable Change change) {
        if (change == null) {
            return state.commit(leading);
        }
        state.transitionTo(change.leading());
        return state.commit(change.leading());
    }

    /// Proposes an ISR change to the controller. Called without the lock.
    private void propose(@Nullable Change change) {
        if (change != null) {
            Proposal proposal = change.proposal();
            state.context
                    .proposals()
                    .propose(
                            proposal,
                            result -> {
                                if (change.altersIsr()) {
                                    state.context.meters().onIsrResponse(change.leading(), result);
                                }
                                onIsrResult(proposal, result);
                            });
        }
    }

    private void onIsrResult(Proposal proposal, Result result) {
        Completed completed = Completed.NOTHING;
        Change next = null;
        state.lock.lock();
        try {
            if (!(state.leadership() instanceof Leading leading)) {
                return;
            }
            Leading updated = state.leader.onResult(proposal, result, leading, state.log());
            if (updated != null) {
                state.transitionTo(updated);
                next =
                        result.error() == ErrorCode.NONE
                                ? state.leader.expand(updated, state.log())
                                : null;
                completed = commit(updated, next);
            } else if (state.leader.isPending(proposal) && !state.leader.isOutcomeUnknown()) {
                next = new Change(proposal, leading);
            }
        } finally {
            state.lock.unlock();
        }
        state.notifier.notifyCompleted(completed);
        propose(next);
    }

    List<InSyncFollower> inSyncFollowersAt(long offset) {
        state.lock.lock();
        try {
            return state.leadership() instanceof Leading leading
                    ? state.leader.inSyncWithOffset(leading, offset, state.log().logEndOffset())
                    : List.of();
        } finally {
            state.lock.unlock();
        }
    }

    boolean isAboutToJoin(int brokerId) {
        state.lock.lock();
        try {
            return state.leader.isAboutToJoin(brokerId, state.leaderEnd());
        } finally {
            state.lock.unlock();
        }
    }
}
