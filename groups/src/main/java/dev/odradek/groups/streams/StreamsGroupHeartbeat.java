package dev.odradek.groups.streams;

import dev.odradek.groups.classic.ClassicGroup;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.heartbeat.HeartbeatError;
import dev.odradek.groups.heartbeat.MemberEpochs;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Handles StreamsGroupHeartbeat, with which a member joins, reports its state or leaves, and
/// receives its tasks.
///
/// Source of checks, errors and messages: Kafka 4.4.0 GroupMetadataManager,
/// GroupCoordinatorService.
public final class StreamsGroupHeartbeat {

    private final GroupDirectory directory;
    private final StreamsGroupStore store;
    private final StreamsSettings settings;
    private final StreamsMembers members;
    private final InitialDelays delays;
    private final StreamsTopicCreator internalTopics;
    private final DescriptionUpdates descriptions;
    private final Supplier<TopicsView> topics;
    private final Runnable onRebalance;

    StreamsGroupHeartbeat(
            GroupDirectory directory,
            StreamsGroupStore store,
            StreamsSettings settings,
            StreamsMembers members,
            InitialDelays delays,
            StreamsTopicCreator internalTopics,
            DescriptionUpdates descriptions,
            Supplier<TopicsView> topics,
            Runnable onRebalance) {
        this.directory = directory;
        this.store = store;
        this.settings = settings;
        this.members = members;
        this.delays = delays;
        this.internalTopics = internalTopics;
        this.descriptions = descriptions;
        this.topics = topics;
        this.onRebalance = onRebalance;
    }

    /// Performs the validation that needs no coordinator state.
    ///
    /// @return the error response, or null if the request is valid
    public static @Nullable StreamsGroupHeartbeatResponse checkRequest(
            StreamsGroupHeartbeatRequest request) {
        HeartbeatError rejection = HeartbeatChecks.check(request);
        return rejection == null ? null : errorResponse(rejection);
    }

    private static StreamsGroupHeartbeatResponse errorResponse(HeartbeatError rejection) {
        return new StreamsGroupHeartbeatResponse()
                .errorCode(rejection.error().code())
                .errorMessage(rejection.message());
    }

    /// @param request a request that passed [#checkRequest]
    public void heartbeat(
            ClientContext client,
            StreamsGroupHeartbeatRequest request,
            ResponseFuture<StreamsGroupHeartbeatResponse> future,
            CoordinatorResult result) {
        Group known = directory.get(request.groupId());
        if (request.memberEpoch() < MemberEpochs.JOINING) {
            result.complete(future, leave(known, request, result));
            return;
        }
        HeartbeatError rejection = checkGroup(known, request);
        StreamsGroup group =
                known instanceof StreamsGroup streams
                        ? streams
                        : store.newDetachedGroup(request.groupId());
        rejection = rejection == null ? checkInstance(group, request) : rejection;
        StreamsMember member = knownMember(group, request);
        rejection = rejection == null ? checkMember(member, request) : rejection;
        if (rejection != null) {
            result.complete(future, errorResponse(rejection));
            return;
        }
        var processor =
                new HeartbeatProcessor(
                        client,
                        request,
                        group,
                        member,
                        settings.of(request.groupId()),
                        topics.get(),
                        delays);
        rejection = processor.process(result);
        if (rejection != null) {
            result.complete(future, errorResponse(rejection));
            return;
        }
        if (known instanceof ClassicGroup classic) {
            classic.onDelete(result);
            classic.tombstones().forEach(result::append);
        }
        processor.records().forEach(result::append);
        if (processor.isRebalance()) {
            onRebalance.run();
        }
        MemberTimers.awaitHeartbeat(
                group,
                request.memberId(),
                settings.of(request.groupId()).sessionTimeoutMs(),
                result);
        StreamsGroupHeartbeatResponse response = processor.response();
        response.topologyDescriptionRequired(
                descriptions.shouldRequest(
                        group, processor.topologyEpoch(), client.apiVersion(), result.nowMs()));
        if (known != null) {
            response.endpointInformationEpoch(group.endpointsEpoch());
        }
        ConfiguredTopology configured = group.configured();
        result.complete(
                configured == null || configured.missing().isEmpty()
                        ? future
                        : withTopicCreation(
                                client,
                                List.copyOf(configured.missing().values()),
                                response.heartbeatIntervalMs(),
                                future),
                response);
    }

    // Member validation

    private @Nullable HeartbeatError checkGroup(
            @Nullable Group known, StreamsGroupHeartbeatRequest request) {
        boolean joins = request.memberEpoch() == MemberEpochs.JOINING;
        if (known instanceof StreamsGroup group) {
            boolean isNew = joins && knownMember(group, request) == null;
            return !isNew || group.memberCount() < settings.maxSize()
                    ? null
                    : HeartbeatError.groupFull(GroupType.STREAMS, settings.maxSize());
        } else if (joins && (known == null || (known instanceof ClassicGroup && known.isEmpty()))) {
            return null;
        }
        return HeartbeatError.groupNotFound(GroupType.STREAMS, known, request.groupId());
    }

    /// Returns the holder of the request's instance ID, or else the member with its member ID.
    private static @Nullable StreamsMember knownMember(
            StreamsGroup group, StreamsGroupHeartbeatRequest request) {
        StreamsMember holder = group.staticMember(request.instanceId());
        return holder != null ? holder : group.member(request.memberId());
    }

    /// Checks that a static member may use its instance ID. Unlike in Kafka, the holder may rejoin,
    /// as it must after it was fenced or the response to its join was lost.
    private static @Nullable HeartbeatError checkInstance(
            StreamsGroup group, StreamsGroupHeartbeatRequest request) {
        String instanceId = request.instanceId();
        if (instanceId == null) {
            return null;
        }
        boolean joins = request.memberEpoch() == MemberEpochs.JOINING;
        StreamsMember holder = group.staticMember(instanceId);
        if (holder == null) {
            return joins ? null : HeartbeatError.unknownInstance(instanceId);
        } else if (holder.memberId().equals(request.memberId())
                || (joins && holder.hasLeftTemporarily())) {
            return null;
        }
        return joins
                ? HeartbeatError.unreleasedInstance(
                        request.memberId(), instanceId, holder.memberId())
                : HeartbeatError.fencedInstance(request.memberId(), instanceId, holder.memberId());
    }

    private static @Nullable HeartbeatError checkMember(
            @Nullable StreamsMember member, StreamsGroupHeartbeatRequest request) {
        int received = request.memberEpoch();
        if (member == null) {
            return received == MemberEpochs.JOINING
                    ? null
                    : HeartbeatError.unknownMember(request.groupId(), request.memberId());
        }
        CurrentTasks current = member.current();
        TaskSet owned = HeartbeatProcessor.owned(request);
        if (current.state() == StreamsMemberState.UNKNOWN && (owned == null || !owned.isEmpty())) {
            return new HeartbeatError(
                    ErrorCode.FENCED_MEMBER_EPOCH,
                    "The streams group member is in a unknown state. The member must abandon all"
                            + " its tasks and rejoin.");
        }
        // The response that carried the latest epoch may have been lost.
        boolean missedResponse =
                received == current.previousEpoch()
                        && owned != null
                        && owned.isSubsetOf(current.assigned());
        if (received == MemberEpochs.JOINING
                || received == current.epoch()
                || (received < current.epoch() && missedResponse)) {
            return null;
        }
        return HeartbeatError.fencedEpoch(GroupType.STREAMS, received, current.epoch());
    }

    // Missing internal topics

    /// Wraps `future` so that creation of the internal topics starts before the response is sent.
    /// The response does not wait for the topics to be created. If a reason is already known why
    /// they cannot be created, it is added to the MISSING_INTERNAL_TOPICS status.
    private ResponseFuture<StreamsGroupHeartbeatResponse> withTopicCreation(
            ClientContext client,
            List<CreatableTopic> missing,
            int heartbeatIntervalMs,
            ResponseFuture<StreamsGroupHeartbeatResponse> future) {
        return new ResponseFuture<>() {
            @Override
            public void complete(StreamsGroupHeartbeatResponse response) {
                internalTopics.create(
                        client,
                        missing,
                        heartbeatIntervalMs,
                        detail -> future.complete(with(response, detail)));
            }

            @Override
            public void fail(ErrorCode error) {
                future.fail(error);
            }
        };
    }

    private static StreamsGroupHeartbeatResponse with(
            StreamsGroupHeartbeatResponse response, String detail) {
        List<Status> statuses = response.status();
        if (!detail.isEmpty() && statuses != null) {
            for (Status status : statuses) {
                if (status.statusCode() == StatusCode.MISSING_INTERNAL_TOPICS.code()) {
                    status.statusDetail(status.statusDetail() + "; " + detail);
                }
            }
        }
        return response;
    }

    // Leaving the group

    private StreamsGroupHeartbeatResponse leave(
            @Nullable Group known, StreamsGroupHeartbeatRequest request, CoordinatorResult result) {
        if (!(known instanceof StreamsGroup group)) {
            return errorResponse(
                    HeartbeatError.groupNotFoundOnLeave(
                            GroupType.STREAMS, known, request.groupId()));
        }
        if (request.shutdownApplication()) {
            group.requestShutdown(request.memberId());
        }
        HeartbeatError rejection = checkInstance(group, request);
        if (rejection != null) {
            return errorResponse(rejection);
        }
        StreamsMember member = group.member(request.memberId());
        if (member == null) {
            return errorResponse(
                    HeartbeatError.unknownMember(request.groupId(), request.memberId()));
        }
        if (request.memberEpoch() == MemberEpochs.LEAVING_TEMPORARILY) {
            members.leaveTemporarily(group, member, result);
        } else {
            members.remove(group, member, result);
        }
        return new StreamsGroupHeartbeatResponse()
                .memberId(request.memberId())
                .memberEpoch(request.memberEpoch())
                .status(new ArrayList<>());
    }
}
