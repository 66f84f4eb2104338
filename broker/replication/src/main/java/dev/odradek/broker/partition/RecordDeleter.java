package dev.odradek.broker.partition;

import dev.odradek.broker.partition.DelayedOperations.Completed;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.wire.ErrorCode;
import java.util.List;

/// Applies DeleteRecords on the leader, and completes it once the new log start offset is durable
/// on all live replicas.
final class RecordDeleter {
    private final PartitionState state;

    RecordDeleter(PartitionState state) {
        this.state = state;
    }

    ErrorCode deleteRecordsBefore(long offset, CommitWaiter waiter) {
        boolean waits = false;
        Completed completed;
        state.lock.lock();
        try {
            state.awaitReplacement();
            if (!(state.leadership() instanceof Leading leading)) {
                return ErrorCode.NOT_LEADER_OR_FOLLOWER;
            }
            ErrorCode error = state.log().deleteRecordsBefore(offset);
            if (error != ErrorCode.NONE) {
                return error;
            }
            // The deletion of an open transaction can advance the last stable offset.
            completed = state.commit(leading);
            if (state.durableLowWatermark() < offset) {
                state.delayed.awaitDeletion(offset, waiter);
                waits = true;
            }
        } finally {
            state.lock.unlock();
        }
        state.notifier.notifyCompleted(completed);
        if (waits) {
            state.log().checkpointStartOffset(this::onStartCheckpointed);
            // Wake parked follower fetches, so that they see the new log start offset.
            state.notifier.wakeFollowers();
        } else {
            waiter.onComplete(ErrorCode.NONE);
        }
        return ErrorCode.NONE;
    }

    void onStartCheckpointed(ErrorCode result) {
        List<CommitWaiter> waiters;
        state.lock.lock();
        try {
            waiters =
                    result == ErrorCode.NONE
                            ? state.completedDeletions()
                            : state.delayed.onDeletion(Long.MAX_VALUE);
        } finally {
            state.lock.unlock();
        }
        OffsetWaiters.notifyWaiters(waiters, result);
    }

    long lowWatermark() {
        state.lock.lock();
        try {
            return state.leader.lowWatermark(state.log());
        } finally {
            state.lock.unlock();
        }
    }
}
