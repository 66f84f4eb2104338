package dev.odradek.groups.sharestate;

import dev.odradek.groups.shard.CoordinatorMoment;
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
/// Source of rules and errors: Kafka 4.4.0 ShareCoordinatorShard.
final class ShareStateHandlers {
    private static final int NO_EPOCH = -1;
    private static final int UNKNOWN = -1;

    private ShareStateHandlers() {}

    /// Replaces the state with an empty one at the given start offset. A request that timed out is
    /// retried, so the original or the retry may arrive after members have already acknowledged
    /// records. Such a duplicate succeeds without changing anything.
    static InitializeShareGroupStateResponse.PartitionResult initialize(
            ShareCoordinatorShard shard,
            SharePartitionKey key,
            InitializeShareGroupStateRequest.PartitionData request,
            CoordinatorResult result) {
        if (request.stateEpoch() < 0) {
            return negativeEpoch("state").partitionResult(ShareStateApis.INITIALIZE, key);
        }
        Rejection rejection = rejection(shard, key, NO_EPOCH, request.stateEpoch());
        if (rejection != null) {
            return rejection.partitionResult(ShareStateApis.INITIALIZE, key);
        }
        var partitionResult =
                new InitializeShareGroupStateResponse.PartitionResult().partition(key.partition());
        ShareState before = shard.state(key);
        if (before != null && isDuplicate(request, before, shard.hasProgress(key))) {
            return partitionResult;
        }
        var state =
                new ShareState(
                        before == null ? 0 : before.snapshotEpoch() + 1,
                        request.stateEpoch(),
                        0,
                        false,
                        request.startOffset(),
                        request.startOffset() == UNKNOWN ? UNKNOWN : 0,
                        List.of(),
                        result.nowMs(),
                        result.nowMs());
        result.append(state.snapshot(key));
        return partitionResult;
    }

    /// Returns whether the request is a duplicate that must not discard the stored progress. Only
    /// an offset reset may discard progress. A reset always carries a start offset, and has a new
    /// state epoch because the group epoch is bumped when the members that made the progress leave.
    ///
    /// For a request without a start offset, a stored start offset with the same state epoch also
    /// counts as progress, because a snapshot does not show whether an initialization or the
    /// partition leader set it.
    private static boolean isDuplicate(
            InitializeShareGroupStateRequest.PartitionData request,
            ShareState state,
            boolean hasProgress) {
        boolean sameEpoch = request.stateEpoch() == state.stateEpoch();
        if (request.startOffset() == UNKNOWN) {
            return hasProgress || (sameEpoch && state.startOffset() != UNKNOWN);
        }
        return hasProgress && sameEpoch;
    }

    /// Merges a partition leader's changes into the state. Writes can arrive out of order after a
    /// timeout, so a write never lowers the start offset or makes an acknowledged or archived
    /// record available again.
    static WriteShareGroupStateResponse.PartitionResult write(
            ShareCoordinatorShard shard,
            SharePartitionKey key,
            WriteShareGroupStateRequest.PartitionData request,
            CoordinatorResult result) {
        if (request.leaderEpoch() < 0 || request.stateEpoch() < 0) {
            return negativeEpoch(request.leaderEpoch() < 0 ? "leader" : "state")
                    .partitionResult(ShareStateApis.WRITE, key);
        }
        ShareState state = shard.state(key);
        if (state == null) {
            return notInitialized(key).partitionResult(ShareStateApis.WRITE, key);
        }
        Rejection rejection = rejection(shard, key, request.leaderEpoch(), request.stateEpoch());
        List<StateBatch> batches = request.stateBatches().stream().map(StateBatch::of).toList();
        if (rejection == null && isOfDeletedState(request, state)) {
            rejection =
                    new Rejection(
                            ErrorCode.FENCED_STATE_EPOCH, ErrorCode.FENCED_STATE_EPOCH.message());
        }
        if (rejection == null) {
            rejection = rejection(batches);
        }
        if (rejection != null) {
            return rejection.partitionResult(ShareStateApis.WRITE, key);
        }
        var update =
                new ShareUpdateValue()
                        .leaderEpoch(state.leaderEpoch())
                        .startOffset(request.startOffset())
                        .deliveryCompleteCount(request.deliveryCompleteCount());
        keepPosition(update, state);
        writeChange(
                shard,
                key,
                state,
                update,
                StateBatches.keepSettled(state.batches(), batches),
                result);
        return new WriteShareGroupStateResponse.PartitionResult().partition(key.partition());
    }

    /// Returns whether the write was meant for the state of a deleted group with the same ID. A
    /// partition leader writes with the state epoch that it read, so an epoch higher than the
    /// stored one can only come from such a group.
    private static boolean isOfDeletedState(
            WriteShareGroupStateRequest.PartitionData request, ShareState state) {
        return state.stateEpoch() != NO_EPOCH && request.stateEpoch() > state.stateEpoch();
    }

    /// Prevents an update from lowering the start offset. If the start offset is unchanged, also
    /// prevents it from lowering `deliveryCompleteCount`.
    private static void keepPosition(ShareUpdateValue update, ShareState state) {
        long startOffset = update.startOffset();
        if (startOffset == state.startOffset()) {
            update.deliveryCompleteCount(
                    Math.max(update.deliveryCompleteCount(), state.deliveryCompleteCount()));
        } else if (startOffset < state.startOffset()) {
            update.startOffset(state.startOffset())
                    .deliveryCompleteCount(state.deliveryCompleteCount());
        }
    }

    /// Returns the state, and stores the requester's leader epoch so that leaders with an earlier
    /// epoch are fenced. The same record drops the state of offsets that an unclean election has
    /// reused, because the new epoch hides which log they referred to.
    static ReadShareGroupStateResponse.PartitionResult read(
            ShareCoordinatorShard shard,
            SharePartitionKey key,
            ReadShareGroupStateRequest.PartitionData request,
            CoordinatorResult result) {
        if (request.leaderEpoch() < 0) {
            return negativeEpoch("leader").partitionResult(ShareStateApis.READ, key);
        }
        ShareState state = shard.state(key);
        if (state == null) {
            return notInitialized(key).partitionResult(ShareStateApis.READ, key);
        }
        Rejection rejection = rejection(shard, key, request.leaderEpoch(), NO_EPOCH);
        if (rejection != null) {
            return rejection.partitionResult(ShareStateApis.READ, key);
        }
        LogHistory history = LogHistory.find(request.unknownTaggedFields());
        if (history != null
                && (!state.hasLeaderEpoch() || state.leaderEpoch() < request.leaderEpoch())) {
            state =
                    state.forLeader(request.leaderEpoch(), validEnd(shard, key, state, history))
                            .next(result.nowMs(), result.nowMs());
            result.append(state.snapshot(key));
        } else if (shard.isNewLeader(key, request.leaderEpoch())) {
            writeChange(
                    shard,
                    key,
                    state,
                    new ShareUpdateValue()
                            .leaderEpoch(request.leaderEpoch())
                            .startOffset(state.startOffset())
                            .deliveryCompleteCount(state.deliveryCompleteCount()),
                    List.of(),
                    result);
        }
        return new ReadShareGroupStateResponse.PartitionResult()
                .partition(key.partition())
                .stateEpoch(state.stateEpoch())
                .startOffset(state.startOffset())
                .stateBatches(state.batches().stream().map(StateBatch::toResponseBatch).toList());
    }

    /// Returns the offset from which the state describes records that the leader's log has lost.
    private static long validEnd(
            ShareCoordinatorShard shard,
            SharePartitionKey key,
            ShareState state,
            LogHistory history) {
        // Without an epoch, only progress beyond the end of the log proves a truncation.
        boolean isComparable =
                state.hasLeaderEpoch()
                        || (shard.hasProgress(key) && state.endOffset() > history.endOffset());
        return isComparable ? history.endOf(shard.leaderEpochSeen(key)) : Long.MAX_VALUE;
    }

    static ReadShareGroupStateSummaryResponse.PartitionResult summarize(
            ShareCoordinatorShard shard,
            SharePartitionKey key,
            ReadShareGroupStateSummaryRequest.PartitionData request,
            CoordinatorResult result) {
        Rejection rejection = rejection(shard, key, NO_EPOCH, NO_EPOCH);
        if (rejection != null) {
            return rejection.partitionResult(ShareStateApis.SUMMARIZE, key);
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
            DeleteShareGroupStateRequest.PartitionData request,
            CoordinatorResult result) {
        Rejection rejection = rejection(shard, key, NO_EPOCH, NO_EPOCH);
        if (rejection != null) {
            return rejection.partitionResult(ShareStateApis.DELETE, key);
        }
        if (shard.state(key) != null) {
            result.append(ShareState.tombstone(key));
        }
        return new DeleteShareGroupStateResponse.PartitionResult().partition(key.partition());
    }

    /// Writes the change as an update, or as a full snapshot if one is due.
    private static void writeChange(
            ShareCoordinatorShard shard,
            SharePartitionKey key,
            ShareState state,
            ShareUpdateValue update,
            List<StateBatch> batches,
            CoordinatorResult result) {
        if (shard.isSnapshotDue(key)) {
            update.stateBatches(batches.stream().map(StateBatch::toUpdateBatch).toList());
            result.append(state.after(update).next(result.nowMs(), result.nowMs()).snapshot(key));
            CoordinatorMoment.SHARE_SNAPSHOT_WRITING.reach();
        } else {
            update.stateBatches(
                    StateBatches.combine(List.of(), batches, update.startOffset()).stream()
                            .map(StateBatch::toUpdateBatch)
                            .toList());
            result.append(state.update(key, update));
        }
    }

    /// The error with which a request is rejected.
    private record Rejection(ErrorCode error, String message) {
        <A> A partitionResult(ShareStateApi<?, ?, ?, A> api, SharePartitionKey key) {
            return api.errorResult(key, error, message).content();
        }
    }

    /// @param kind "leader" or "state"
    private static Rejection negativeEpoch(String kind) {
        return new Rejection(
                ErrorCode.INVALID_REQUEST, "The " + kind + " epoch must not be negative.");
    }

    private static Rejection notInitialized(SharePartitionKey key) {
        return new Rejection(
                ErrorCode.INVALID_REQUEST,
                key.partition() < 0
                        ? "Invalid partition index " + key.partition() + "."
                        : "The state of " + key + " must be initialized first.");
    }

    /// @param leaderEpoch the requester's leader epoch, or -1 if the request has none
    /// @param stateEpoch the requester's state epoch, or -1 if the request has none
    private static @Nullable Rejection rejection(
            ShareCoordinatorShard shard, SharePartitionKey key, int leaderEpoch, int stateEpoch) {
        if (key.partition() < 0) {
            return notInitialized(key);
        }
        ErrorCode error =
                leaderEpoch != NO_EPOCH && shard.isFencedLeader(key, leaderEpoch)
                        ? ErrorCode.FENCED_LEADER_EPOCH
                        : stateEpoch != NO_EPOCH && shard.isFencedState(key, stateEpoch)
                                ? ErrorCode.FENCED_STATE_EPOCH
                                : shard.partitionExists(key)
                                        ? ErrorCode.NONE
                                        : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        return error == ErrorCode.NONE ? null : new Rejection(error, error.message());
    }

    /// Rejects invalid batches, which would stay in the log and reach every later partition leader.
    private static @Nullable Rejection rejection(List<StateBatch> batches) {
        for (StateBatch batch : batches) {
            if (batch.validationError() instanceof String error) {
                return new Rejection(
                        ErrorCode.INVALID_REQUEST, "Invalid state batch: " + error + ".");
            }
        }
        return null;
    }
}
