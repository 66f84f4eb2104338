package dev.odradek.broker.partition;

import dev.odradek.broker.partition.DelayedOperations.Completed;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.wire.ErrorCode;
import java.util.List;

/// Decides when appended records may be acknowledged: once they are committed, flushed, or safe
/// from a planned leader change.
final class AppendAcknowledger {
    private final PartitionState state;

    AppendAcknowledger(PartitionState state) {
        this.state = state;
    }

    void whenCommitted(long endOffset, int leaderEpoch, CommitWaiter waiter) {
        ErrorCode result = ErrorCode.NONE;
        state.lock.lock();
        try {
            if (!(state.leadership() instanceof Leading leading)
                    || !state.hasLedSince(leaderEpoch)) {
                result = ErrorCode.NOT_LEADER_OR_FOLLOWER;
            } else if (state.log().highWatermark() < endOffset) {
                state.delayed.awaitCommit(endOffset, waiter);
                return;
            } else {
                result = PartitionLeader.commitResult(leading, state.log());
            }
        } finally {
            state.lock.unlock();
        }
        waiter.onComplete(result);
    }

    boolean whenFlushed(long endOffset, CommitWaiter waiter) {
        if (!state.log().awaitsFlush(endOffset)) {
            return false;
        }
        ErrorCode result;
        state.lock.lock();
        try {
            result = state.log().failure() == null ? state.closeError() : state.logFailureError();
            if (result == ErrorCode.NONE && state.log().awaitsFlush(endOffset)) {
                state.delayed.awaitFlush(endOffset, waiter);
                return true;
            }
        } finally {
            state.lock.unlock();
        }
        waiter.onComplete(result);
        return true;
    }

    boolean whenAccepted(long endOffset, int leaderEpoch, CommitWaiter waiter) {
        if (!state.isHandingOver()) {
            return whenFlushed(endOffset, waiter);
        }
        state.lock.lock();
        try {
            if (state.hasLedSince(leaderEpoch)) {
                boolean waits = state.leader.handover().release(state.log()) < endOffset;
                if (waits) {
                    state.delayed.awaitHandover(endOffset, waiter);
                }
                return waits;
            }
        } finally {
            state.lock.unlock();
        }
        waiter.onComplete(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        return true;
    }

    /// Called when a pending flush of the log has completed or failed.
    void onFlushCompleted() {
        Completed flushed;
        Completed completed = Completed.NOTHING;
        state.lock.lock();
        try {
            if (state.log().failure() != null) {
                flushed = state.delayed.failAppends(state.logFailureError());
            } else {
                flushed = state.delayed.onFlush(state.log().recoveryPoint());
                if (state.leadership() instanceof Leading leading) {
                    completed = state.commit(leading);
                }
            }
        } finally {
            state.lock.unlock();
        }
        state.notifier.notifyCompleted(flushed);
        state.notifier.notifyCompleted(completed);
    }

    void onDoubt() {
        List<CommitWaiter> waiters;
        state.lock.lock();
        try {
            waiters = state.delayed.awaitingReplication();
        } finally {
            state.lock.unlock();
        }
        state.notifier.notifyDoubt(waiters);
    }

    void removeWaiter(CommitWaiter waiter) {
        state.lock.lock();
        try {
            state.delayed.removeWaiter(waiter);
        } finally {
            state.lock.unlock();
        }
    }
}
