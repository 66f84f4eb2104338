package dev.odradek.groups.sharestate;

import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.coordinator.ShareUpdateValue;
import dev.odradek.wire.message.DeleteShareGroupStateRequest;
import dev.odradek.wire.message.DeleteShareGroupStateResponse;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.InitializeShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateSummaryRequest;
import dev.odradek.wire.message.ReadShareGroupStateSummaryResponse;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Handles the share state requests for one share partition: computes the result and the records to
/// write.
///
/// Source of rules and errors: Kafka 4.3.1 ShareCoordinatorShard.
final class ShareStateDecisions {
    private static final int NO_EPOCH = -1;
    private static final int UNKNOWN = -1;

    private ShareStateDecisions() {}

    /// Replaces the state with an empty one at the given start offset. A request that timed out is
    /// retried, and either copy may arrive last, after members have already settled records. Such a
    /// duplicate succeeds without changing anything.
    static InitializeShareGroupStateResponse.PartitionResult initialize(
            ShareCoordinatorShard shard,
            SharePartitionKey key,
            InitializeShareGroupStateRequest.PartitionData asked,
            CoordinatorResult result) {
        Refusal refusal = refusal(shard, key, NO_EPOCH, asked.stateEpoch());
        if (refusal != null) {
            return refusal.answer(ShareStateApis.INITIALIZE, key);
        }
        var answer =
                new InitializeShareGroupStateResponse.PartitionResult().partition(key.partition());
        ShareState before = shard.state(key);
        if (before != null && isDuplicate(asked, before, shard.hasProgress(key))) {
            return answer;
        }
        var state =
                new ShareState(
                        before == null ? 0 : before.snapshotEpoch() + 1,
                        asked.stateEpoch(),
                        0,
                        asked.startOffset(),
                        asked.startOffset() == UNKNOWN ? UNKNOWN : 0,
                        List.of(),
                        result.nowMs(),
                        result.nowMs());
        result.append(state.snapshot(key));
        return answer;
    }

    /// Returns whether the request is a duplicate. Only a reset discards progress, and a reset has
    /// an offset and a new state epoch, because the group epoch is bumped when the members that
    /// made the progress leave. A stored start offset counts as progress within its epoch, because
    /// a snapshot alone does not show which request set it.
    private static boolean isDuplicate(
            InitializeShareGroupStateRequest.PartitionData request,
            ShareState state,
            boolean hasProgress) {
        boolean sameEpoch = request.stateEpoch() == state.stateEpoch();
        if (request.startOffset() == UNKNOWN) {
            return hasProgress || (sameEpoch && state.startOffset() != UNKNOWN);
        }
        return hasProgress && sameEpoch && request.stateEpoch() != NO_EPOCH;
    }

    /// Merges a leader's changes into the state. Writes can arrive out of order after a timeout, so
    /// the state only moves forward.
    static WriteShareGroupStateResponse.PartitionResult write(
            ShareCoordinatorShard shard,
            SharePartitionKey key,
            WriteShareGroupStateRequest.PartitionData asked,
            CoordinatorResult result) {
        ShareState state = shard.state(key);
        if (state == null) {
            return notInitialized(key).answer(ShareStateApis.WRITE, key);
        }
        Refusal refusal = refusal(shard, key, asked.leaderEpoch(), asked.stateEpoch());
        List<StateBatch> batches = asked.stateBatches().stream().map(StateBatch::of).toList();
        if (refusal == null && isOfDeletedState(asked, state)) {
            refusal =
                    new Refusal(
                            ErrorCode.FENCED_STATE_EPOCH, ErrorCode.FENCED_STATE_EPOCH.message());
        }
        if (refusal == null) {
            refusal = refusal(batches);
        }
        if (refusal != null) {
            return refusal.answer(ShareStateApis.WRITE, key);
        }
        var update =
                new ShareUpdateValue()
                        .leaderEpoch(state.leaderEpoch())
                        .startOffset(asked.startOffset())
                        .deliveryCompleteCount(asked.deliveryCompleteCount());
        keepPosition(update, state);
        change(
                shard,
                key,
                state,
                update,
                StateBatches.keepSettled(state.batches(), batches),
                result);
        return new WriteShareGroupStateResponse.PartitionResult().partition(key.partition());
    }

    /// Returns whether the write belongs to a deleted group with the same ID. A leader writes with
    /// the state epoch that it read, so only such a group can have a higher epoch than the current
    /// one.
    private static boolean isOfDeletedState(
            WriteShareGroupStateRequest.PartitionData request, ShareState state) {
        return state.stateEpoch() != NO_EPOCH && request.stateEpoch() > state.stateEpoch();
    }

    /// Prevents an update from lowering the start offset, or the number of completed deliveries
    /// after the same start offset.
    private static void keepPosition(ShareUpdateValue update, ShareState state) {
        long startOffset = update.startOffset();
        if (startOffset == StateBatches.SAME_START_OFFSET || startOffset == state.startOffset()) {
            update.deliveryCompleteCount(
                    Math.max(update.deliveryCompleteCount(), state.deliveryCompleteCount()));
        } else if (startOffset < state.startOffset()) {
            update.startOffset(state.startOffset())
                    .deliveryCompleteCount(state.deliveryCompleteCount());
        }
    }

    /// Returns the state and fences leaders with an earlier epoch than the requester's.
    static ReadShareGroupStateResponse.PartitionResult read(
            ShareCoordinatorShard shard,
            SharePartitionKey key,
            ReadShareGroupStateRequest.PartitionData asked,
            CoordinatorResult result) {
        ShareState state = shard.state(key);
        if (state == null) {
            return notInitialized(key).answer(ShareStateApis.READ, key);
        }
        Refusal refusal = refusal(shard, key, asked.leaderEpoch(), NO_EPOCH);
        if (refusal != null) {
            return refusal.answer(ShareStateApis.READ, key);
        }
        if (asked.leaderEpoch() != NO_EPOCH && shard.isNewLeader(key, asked.leaderEpoch())) {
            change(
                    shard,
                    key,
                    state,
                    new ShareUpdateValue()
                            .leaderEpoch(asked.leaderEpoch())
                            .startOffset(state.startOffset())
                            .deliveryCompleteCount(state.deliveryCompleteCount()),
                    List.of(),
                    result);
        }
        return new ReadShareGroupStateResponse.PartitionResult()
                .partition(key.partition())
                .stateEpoch(state.stateEpoch())
                .startOffset(state.startOffset())
                .stateBatches(state.batches().stream().map(StateBatch::inAnswer).toList());
    }

    static ReadShareGroupStateSummaryResponse.PartitionResult summarize(
            ShareCoordinatorShard shard,
            SharePartitionKey key,
            ReadShareGroupStateSummaryRequest.PartitionData asked,
            CoordinatorResult result) {
        Refusal refusal = refusal(shard, key, NO_EPOCH, NO_EPOCH);
        if (refusal != null) {
            return refusal.answer(ShareStateApis.SUMMARIZE, key);
        }
        ShareState state = shard.state(key);
        var summary =
                new ReadShareGroupStateSummaryResponse.PartitionResult().partition(key.partition());
        return state == null
                ? summary.startOffset(UNKNOWN).deliveryCompleteCount(UNKNOWN)
                : summary.stateEpoch(state.stateEpoch())
                        .leaderEpoch(state.leaderEpoch())
                        .startOffset(state.startOffset())
                        .deliveryCompleteCount(state.deliveryCompleteCount());
    }

    static DeleteShareGroupStateResponse.PartitionResult delete(
            ShareCoordinatorShard shard,
            SharePartitionKey key,
            DeleteShareGroupStateRequest.PartitionData asked,
            CoordinatorResult result) {
        Refusal refusal = refusal(shard, key, NO_EPOCH, NO_EPOCH);
        if (refusal != null) {
            return refusal.answer(ShareStateApis.DELETE, key);
        }
        if (shard.state(key) != null) {
            result.append(ShareState.tombstone(key));
        }
        return new DeleteShareGroupStateResponse.PartitionResult().partition(key.partition());
    }

    /// Writes the change as an update, or as a full snapshot if one is due.
    private static void change(
            ShareCoordinatorShard shard,
            SharePartitionKey key,
            ShareState state,
            ShareUpdateValue update,
            List<StateBatch> batches,
            CoordinatorResult result) {
        if (shard.isSnapshotDue(key)) {
            update.stateBatches(batches.stream().map(StateBatch::inUpdate).toList());
            result.append(state.after(update).next(result.nowMs(), result.nowMs()).snapshot(key));
        } else {
            update.stateBatches(
                    StateBatches.combine(List.of(), batches, update.startOffset()).stream()
                            .map(StateBatch::inUpdate)
                            .toList());
            result.append(state.update(key, update));
        }
    }

    /// The error with which a request is rejected.
    private record Refusal(ErrorCode error, String message) {
        <A> A answer(ShareStateApi<?, ?, ?, A> api, SharePartitionKey key) {
            return api.refusal(key, error, message).content();
        }
    }

    private static Refusal notInitialized(SharePartitionKey key) {
        return new Refusal(
                ErrorCode.INVALID_REQUEST,
                key.partition() < 0
                        ? "Invalid partition index " + key.partition() + "."
                        : "The state of " + key + " must be initialized first.");
    }

    /// @param leaderEpoch the requester's leader epoch, or -1 for none
    /// @param stateEpoch the requester's state epoch, or -1 for none
    private static @Nullable Refusal refusal(
            ShareCoordinatorShard shard, SharePartitionKey key, int leaderEpoch, int stateEpoch) {
        if (key.partition() < 0) {
            return notInitialized(key);
        }
        ErrorCode error =
                leaderEpoch != NO_EPOCH && shard.isFencedLeader(key, leaderEpoch)
                        ? ErrorCode.FENCED_LEADER_EPOCH
                        : stateEpoch != NO_EPOCH && shard.isFencedState(key, stateEpoch)
                                ? ErrorCode.FENCED_STATE_EPOCH
                                : shard.isThere(key)
                                        ? ErrorCode.NONE
                                        : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        return error == ErrorCode.NONE ? null : new Refusal(error, error.message());
    }

    /// Rejects batches with an inverted offset range. Kafka accepts them and can then loop forever
    /// while combining them.
    private static @Nullable Refusal refusal(List<StateBatch> batches) {
        for (StateBatch batch : batches) {
            if (batch.isEmpty()) {
                return new Refusal(
                        ErrorCode.INVALID_REQUEST,
                        "Invalid state batch: first offset %d is greater than last offset %d.".formatted(batch.firstOffset(), batch.lastOffset()));
            }
        }
        return null;
    }
}
