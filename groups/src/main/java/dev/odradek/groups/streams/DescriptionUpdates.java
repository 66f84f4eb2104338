package dev.odradek.groups.streams;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.heartbeat.HeartbeatError;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.streams.TopologyDescriptionStore.Failure;
import dev.odradek.groups.streams.TopologyDescriptionStore.Outcome;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateResponse;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Requests topology descriptions from members, and handles StreamsGroupTopologyDescriptionUpdate,
/// with which they send one.
///
/// Source of checks, errors and messages: KIP-1331; Kafka 4.4.0 GroupCoordinatorService.
@OwnedBy("coordinator queue")
public final class DescriptionUpdates {
    private static final int REQUESTED_SINCE_HEARTBEAT_VERSION = 1;

    private final GroupDirectory directory;
    private final StreamsGroupStore store;
    private final DescriptionCalls calls;
    private final DescriptionBackoff backoff = new DescriptionBackoff();

    DescriptionUpdates(GroupDirectory directory, StreamsGroupStore store, DescriptionCalls calls) {
        this.directory = directory;
        this.store = store;
        this.calls = calls;
    }

    /// Decides whether a heartbeat response asks the member for the description. Only one member is
    /// asked per backoff period, because all would send the same.
    ///
    /// @param group the group before the heartbeat's records are applied
    /// @param topologyEpoch the epoch of the member's topology
    boolean shouldRequest(StreamsGroup group, int topologyEpoch, int apiVersion, long nowMs) {
        String groupId = group.groupId();
        if (group.isEmpty()) {
            // The application starts again, and its group may have been deleted in between.
            backoff.reset(groupId);
        }
        Topology topology = group.topology();
        DescriptionEpochs description = group.epochs().description();
        boolean isMissing =
                (topology == null || topology.epoch() == topologyEpoch)
                        && description.stored() != topologyEpoch
                        && description.failed() != topologyEpoch;
        if (!calls.isEnabled()
                || apiVersion < REQUESTED_SINCE_HEARTBEAT_VERSION
                || !isMissing
                || calls.isChanging(groupId)
                || backoff.isWaiting(groupId, nowMs)) {
            return false;
        }
        backoff.extend(groupId, nowMs);
        return true;
    }

    /// Releases the memory for groups that no longer exist.
    void prune() {
        backoff.prune(store);
    }

    /// Performs the validation that needs no coordinator state.
    ///
    /// @return [ErrorCode#NONE] if the request may proceed
    public static ErrorCode checkRequest(
            StreamsGroupTopologyDescriptionUpdateRequest request, StreamsSettings settings) {
        if (settings.descriptions() == null) {
            return ErrorCode.UNSUPPORTED_VERSION;
        }
        return request.memberId().isBlank() || request.groupId().isBlank()
                ? ErrorCode.INVALID_REQUEST
                : ErrorCode.NONE;
    }

    /// Builds the response for an error of [#checkRequest] or of the coordinator runtime.
    public static StreamsGroupTopologyDescriptionUpdateResponse errorResponse(
            StreamsGroupTopologyDescriptionUpdateRequest request, int apiVersion, ErrorCode error) {
        return response(
                error,
                switch (error) {
                    case UNSUPPORTED_VERSION ->
                            "The broker has no streams group topology description plugin configured.";
                    case INVALID_REQUEST ->
                            (request.memberId().isBlank() ? "MemberId" : "GroupId")
                                    + " can't be empty.";
                    default -> error.message();
                });
    }

    /// @param request a request that passed [#checkRequest]
    public void update(
            StreamsGroupTopologyDescriptionUpdateRequest request,
            ResponseFuture<StreamsGroupTopologyDescriptionUpdateResponse> future,
            CoordinatorResult result) {
        String groupId = request.groupId();
        StreamsGroup group = store.get(groupId);
        HeartbeatError rejection =
                group == null
                        ? HeartbeatError.groupNotFoundOnLeave(
                                GroupType.STREAMS, directory.get(groupId), groupId)
                        : check(group, request);
        if (rejection != null) {
            result.complete(future, response(rejection.error(), rejection.message()));
            return;
        }
        int epoch = request.topologyEpoch();
        calls.change(
                List.of(Objects.requireNonNull(group)),
                (descriptions, id, then) ->
                        descriptions.set(id, epoch, request.topologyDescription(), then),
                future,
                (outcomes, next) ->
                        next.complete(
                                future,
                                onOutcome(
                                        groupId,
                                        epoch,
                                        Objects.requireNonNull(outcomes.get(groupId)),
                                        next)),
                result);
    }

    private @Nullable HeartbeatError check(
            StreamsGroup group, StreamsGroupTopologyDescriptionUpdateRequest request) {
        if (group.member(request.memberId()) == null) {
            return HeartbeatError.unknownMember(group.groupId(), request.memberId());
        }
        Topology topology = group.topology();
        int epoch = topology == null ? DescriptionEpochs.NONE : topology.epoch();
        String validationError =
                request.topologyEpoch() == epoch
                        ? validationError(request.topologyDescription())
                        : "Topology epoch %d does not match the group's current topology epoch %d."
                                .formatted(request.topologyEpoch(), epoch);
        if (validationError != null) {
            return new HeartbeatError(ErrorCode.INVALID_REQUEST, validationError);
        }
        return calls.isChanging(group.groupId())
                ? new HeartbeatError(
                        ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED,
                        "The group's topology description is already being changed. The coordinator requests it again if necessary.")
                : null;
    }

    private static @Nullable String validationError(TopologyDescription description) {
        for (var subtopology : description.subtopologies()) {
            for (var node : subtopology.nodes()) {
                if (node.nodeType() < TopologyDescriptionStore.SOURCE
                        || node.nodeType() > TopologyDescriptionStore.SINK) {
                    return "Unknown topology node type: " + node.nodeType();
                }
            }
        }
        for (var global : description.globalStores()) {
            if (global.source().nodeType() != TopologyDescriptionStore.SOURCE
                    || global.processor().nodeType() != TopologyDescriptionStore.PROCESSOR) {
                return "Global store must be composed of a source and a processor node.";
            }
        }
        return null;
    }

    private StreamsGroupTopologyDescriptionUpdateResponse onOutcome(
            String groupId, int epoch, Outcome outcome, CoordinatorResult result) {
        StreamsGroup group = Objects.requireNonNull(store.get(groupId));
        DescriptionEpochs description = group.epochs().description();
        if (!(outcome instanceof Failure failure)) {
            store.write(group, description.withStored(epoch), result);
            backoff.reset(groupId);
            return response(ErrorCode.NONE, null);
        }
        if (failure.isPermanent()) {
            store.write(group, description.withFailed(epoch), result);
        } else {
            backoff.extend(groupId, result.nowMs());
        }
        return response(ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED, failure.message());
    }

    private static StreamsGroupTopologyDescriptionUpdateResponse response(
            ErrorCode error, @Nullable String message) {
        return new StreamsGroupTopologyDescriptionUpdateResponse()
                .errorCode(error.code())
                .errorMessage(message);
    }
}
