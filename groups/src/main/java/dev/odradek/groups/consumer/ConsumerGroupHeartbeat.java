package dev.odradek.groups.consumer;

import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.classic.ClassicGroup;
import dev.odradek.groups.classic.MemberSnapshot;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.heartbeat.HeartbeatError;
import dev.odradek.groups.heartbeat.MemberEpochs;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.ConsumerGroupHeartbeatResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Handles ConsumerGroupHeartbeat, with which a member joins, reports its state or leaves, and
/// receives its assignment.
///
/// Source of checks, errors and messages: Kafka 4.3.1 GroupCoordinatorService,
/// GroupMetadataManager.consumerGroupHeartbeat.
public final class ConsumerGroupHeartbeat {
    private static final int CLIENT_MEMBER_ID_SINCE = 1;

    private static final int UNCHANGED = -1;

    private final GroupDirectory directory;
    private final ConsumerGroupStore store;
    private final ConsumerGroupSettings settings;
    private final Migration migration;
    private final Members members;
    private final TargetAssignments assignments;
    private final HeartbeatFastPath fastPath;
    private final Supplier<TopicsView> topics;
    private final Supplier<String> newMemberId;

    ConsumerGroupHeartbeat(
            GroupDirectory directory,
            ConsumerGroupStore store,
            ConsumerGroupSettings settings,
            Migration migration,
            Members members,
            TargetAssignments assignments,
            HeartbeatFastPath fastPath,
            Supplier<TopicsView> topics,
            Supplier<String> newMemberId) {
        this.directory = directory;
        this.store = store;
        this.settings = settings;
        this.migration = migration;
        this.members = members;
        this.assignments = assignments;
        this.fastPath = fastPath;
        this.topics = topics;
        this.newMemberId = newMemberId;
    }

    /// Performs the validation that needs no coordinator state.
    ///
    /// @return the error response, or null if the request is valid
    public static @Nullable ConsumerGroupHeartbeatResponse checkRequest(
            ConsumerGroupHeartbeatRequest request, int apiVersion, List<Assignor> assignors) {
        String validationError = validationError(request, apiVersion);
        if (validationError != null) {
            return errorResponse(new HeartbeatError(ErrorCode.INVALID_REQUEST, validationError));
        }
        String requested = request.serverAssignor();
        if (requested == null
                || assignors.stream().anyMatch(each -> each.name().equals(requested))) {
            return null;
        }
        return errorResponse(
                new HeartbeatError(
                        ErrorCode.UNSUPPORTED_ASSIGNOR,
                        "ServerAssignor "
                                + requested
                                + " is not supported. Supported assignors: "
                                + assignors.stream()
                                        .map(Assignor::name)
                                        .collect(Collectors.joining(", "))
                                + "."));
    }

    private static @Nullable String validationError(
            ConsumerGroupHeartbeatRequest request, int apiVersion) {
        int epoch = request.memberEpoch();
        boolean needsId =
                apiVersion >= CLIENT_MEMBER_ID_SINCE
                        || epoch > MemberEpochs.JOINING
                        || epoch == MemberEpochs.LEAVING;
        if (needsId && isBlank(request.memberId())) {
            return "MemberId can't be empty.";
        } else if (isBlank(request.groupId())) {
            return "GroupId can't be empty.";
        } else if (isBlank(request.instanceId())) {
            return "InstanceId can't be empty.";
        } else if (isBlank(request.rackId())) {
            return "RackId can't be empty.";
        } else if (epoch == MemberEpochs.JOINING) {
            if (request.rebalanceTimeoutMs() == UNCHANGED) {
                return "RebalanceTimeoutMs must be provided in first request.";
            } else if (request.topicPartitions() == null || !request.topicPartitions().isEmpty()) {
                return "TopicPartitions must be empty when (re-)joining.";
            } else if (request.subscribedTopicNames() == null
                    && request.subscribedTopicRegex() == null) {
                return "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when"
                        + " (re-)joining.";
            }
        } else if (epoch == MemberEpochs.LEAVING_TEMPORARILY && request.instanceId() == null) {
            return "InstanceId can't be null.";
        } else if (epoch < MemberEpochs.LEAVING_TEMPORARILY) {
            return "MemberEpoch is invalid.";
        }
        return null;
    }

    private static boolean isBlank(@Nullable String text) {
        return text != null && text.isBlank();
    }

    /// @param request a request that passed [#checkRequest], and whose regular expression is valid
    public ConsumerGroupHeartbeatResponse heartbeat(
            ClientContext client, ConsumerGroupHeartbeatRequest request, CoordinatorResult result) {
        Group known = directory.get(request.groupId());
        boolean leaves = request.memberEpoch() < MemberEpochs.JOINING;
        HeartbeatError rejection = leaves ? checkLeave(known, request) : check(known, request);
        if (rejection != null) {
            return errorResponse(rejection);
        }
        return leaves ? leave(request, result) : handleHeartbeat(client, request, known, result);
    }

    private static ConsumerGroupHeartbeatResponse errorResponse(HeartbeatError rejection) {
        return new ConsumerGroupHeartbeatResponse()
                .errorCode(rejection.error().code())
                .errorMessage(rejection.message());
    }

    // Member validation

    private @Nullable HeartbeatError check(
            @Nullable Group known, ConsumerGroupHeartbeatRequest request) {
        boolean joins = request.memberEpoch() == MemberEpochs.JOINING;
        if (known instanceof ConsumerGroup group) {
            return joins ? checkJoin(group, request) : checkMember(group, request);
        }
        if (known == null && !joins) {
            return HeartbeatError.groupNotFound(GroupType.CONSUMER, known, request.groupId());
        }
        if (known instanceof ClassicGroup group && joins && !group.isEmpty()) {
            HeartbeatError rejection = migration.checkUpgrade(group);
            boolean isMember = group.memberships().stream().anyMatch(m -> isReplacedBy(m, request));
            return rejection != null || isMember ? rejection : checkSize(group.size());
        }
        return known == null || (joins && known instanceof ClassicGroup)
                ? null
                : HeartbeatError.wrongType(GroupType.CONSUMER, request.groupId());
    }

    private static boolean isReplacedBy(
            MemberSnapshot member, ConsumerGroupHeartbeatRequest request) {
        return member.memberId().equals(request.memberId())
                || (request.instanceId() != null
                        && request.instanceId().equals(member.instanceId()));
    }

    private @Nullable HeartbeatError checkSize(int size) {
        return size < settings.maxSize()
                ? null
                : HeartbeatError.groupFull(GroupType.CONSUMER, settings.maxSize());
    }

    private @Nullable HeartbeatError checkJoin(
            ConsumerGroup group, ConsumerGroupHeartbeatRequest request) {
        ConsumerMember holder = group.staticMember(request.instanceId());
        if (holder == null) {
            return group.member(request.memberId()) == null ? checkSize(group.memberCount()) : null;
        }
        boolean isFree =
                holder.usesClassicProtocol() || holder.epoch() == MemberEpochs.LEAVING_TEMPORARILY;
        return isFree
                ? null
                : HeartbeatError.unreleasedInstance(
                        request.memberId(),
                        String.valueOf(request.instanceId()),
                        holder.memberId());
    }

    private static @Nullable HeartbeatError checkMember(
            ConsumerGroup group, ConsumerGroupHeartbeatRequest request) {
        HeartbeatError rejection = checkIdentity(group, request);
        ConsumerMember member = group.member(request.memberId());
        return rejection != null || member == null ? rejection : checkEpoch(member, request);
    }

    private static @Nullable HeartbeatError checkIdentity(
            ConsumerGroup group, ConsumerGroupHeartbeatRequest request) {
        if (request.instanceId() == null) {
            return group.member(request.memberId()) != null
                    ? null
                    : HeartbeatError.unknownMember(group.groupId(), request.memberId());
        }
        ConsumerMember holder = group.staticMember(request.instanceId());
        if (holder == null) {
            return HeartbeatError.unknownInstance(request.instanceId());
        }
        return holder.memberId().equals(request.memberId())
                ? null
                : HeartbeatError.fencedInstance(
                        request.memberId(), request.instanceId(), holder.memberId());
    }

    private static @Nullable HeartbeatError checkEpoch(
            ConsumerMember member, ConsumerGroupHeartbeatRequest request) {
        Set<PartitionId> owned = owned(request);
        CurrentAssignment current = member.current();
        if (current.state() == MemberState.UNKNOWN && (owned == null || !owned.isEmpty())) {
            return new HeartbeatError(
                    ErrorCode.FENCED_MEMBER_EPOCH,
                    "The consumer group member is in a unknown state. The member must abandon all"
                            + " its partitions and rejoin.");
        }
        int received = request.memberEpoch();
        // The response that carried the latest epoch may have been lost.
        boolean missedResponse =
                received == current.previousEpoch()
                        && owned != null
                        && current.assigned().keySet().containsAll(owned);
        if (received == current.epoch() || (received < current.epoch() && missedResponse)) {
            return null;
        }
        return HeartbeatError.fencedEpoch(GroupType.CONSUMER, received, current.epoch());
    }

    // Joins and regular heartbeats

    private ConsumerGroupHeartbeatResponse handleHeartbeat(
            ClientContext client,
            ConsumerGroupHeartbeatRequest request,
            @Nullable Group known,
            CoordinatorResult result) {
        TopicsView view = topics.get();
        ConsumerGroup group = getOrCreateGroup(request.groupId(), known, view, result);
        String memberId = request.memberId().isEmpty() ? newMemberId.get() : request.memberId();
        ConsumerMember before = memberFor(group, memberId, request, result);
        Set<PartitionId> owned = owned(request);

        boolean subscriptionChanged =
                members.update(
                        group,
                        before,
                        profile(before.profile(), client, request),
                        client,
                        view,
                        result);
        assignments.assign(group, view, result);
        ConsumerMember updated =
                members.reconcile(
                        group,
                        Objects.requireNonNull(group.member(memberId)),
                        subscriptionChanged,
                        owned,
                        view,
                        result);
        MemberTimers.awaitHeartbeat(
                group, updated.memberId(), settings.sessionTimeoutMs(group, updated), result);

        if (result.recordCount() == 0
                && group.isSettled()
                && HeartbeatFastPath.isLivenessOnly(request)) {
            enableFastPath(group, updated, view.contentVersion(), result);
        }

        ConsumerGroupHeartbeatResponse response =
                HeartbeatFastPath.response(
                        memberId, updated.epoch(), settings.of(request.groupId()));
        // A request that sets the rebalance timeout, the subscription and the owned partitions
        // always receives the assignment, even if it is unchanged.
        boolean isFull =
                request.rebalanceTimeoutMs() != UNCHANGED
                        && (request.subscribedTopicNames() != null
                                || request.subscribedTopicRegex() != null)
                        && owned != null;
        boolean hasChanged = !updated.current().assigned().equals(before.current().assigned());
        return request.memberEpoch() == MemberEpochs.JOINING || isFull || hasChanged
                ? response.assignment(assignment(updated))
                : response;
    }

    /// Enables the heartbeat fast path for the member once the group's records are committed,
    /// provided that the member has not changed.
    private void enableFastPath(
            ConsumerGroup group,
            ConsumerMember member,
            long topicsVersion,
            CoordinatorResult result) {
        result.whenCommitted((error, _) -> {
            if (error == ErrorCode.NONE
                    && group.equals(store.get(group.groupId()))
                    && member.equals(group.member(member.memberId()))) {
                fastPath.add(group, member, topicsVersion);
            }
        });
    }

    /// Returns the consumer group, creating it or converting a classic group if necessary.
    private ConsumerGroup getOrCreateGroup(
            String groupId, @Nullable Group known, TopicsView view, CoordinatorResult result) {
        if (known instanceof ClassicGroup classic) {
            if (!classic.isEmpty()) {
                return migration.upgrade(classic, view, result);
            }
            classic.onDelete(result);
            classic.tombstones().forEach(result::appendWithoutReplay);
        }
        return store.getOrCreate(groupId);
    }

    private ConsumerMember memberFor(
            ConsumerGroup group,
            String memberId,
            ConsumerGroupHeartbeatRequest request,
            CoordinatorResult result) {
        ConsumerMember holder = group.staticMember(request.instanceId());
        if (holder != null && request.memberEpoch() == MemberEpochs.JOINING) {
            return members.replace(group, holder, memberId, result);
        }
        ConsumerMember member = group.member(memberId);
        return member == null ? ConsumerMember.unknown(memberId) : member;
    }

    /// Merges the fields that the request sets into the member's previous profile.
    private static MemberProfile profile(
            MemberProfile before, ClientContext client, ConsumerGroupHeartbeatRequest request) {
        List<String> names = request.subscribedTopicNames();
        return new MemberProfile(
                request.instanceId() == null ? before.instanceId() : request.instanceId(),
                request.rackId() == null ? before.rackId() : request.rackId(),
                client.clientId(),
                client.clientHost(),
                request.rebalanceTimeoutMs() == UNCHANGED
                        ? before.rebalanceTimeoutMs()
                        : request.rebalanceTimeoutMs(),
                names == null ? before.topics() : new HashSet<>(names),
                request.subscribedTopicRegex() == null
                        ? before.regex()
                        : request.subscribedTopicRegex(),
                request.serverAssignor() == null
                        ? before.serverAssignor()
                        : request.serverAssignor(),
                null);
    }

    private static @Nullable Set<PartitionId> owned(ConsumerGroupHeartbeatRequest request) {
        List<ConsumerGroupHeartbeatRequest.TopicPartitions> topics = request.topicPartitions();
        if (topics == null) {
            return null;
        }
        var owned = new HashSet<PartitionId>();
        topics.forEach(topic ->
                topic.partitions().forEach(p -> owned.add(new PartitionId(topic.topicId(), p))));
        return owned;
    }

    private static ConsumerGroupHeartbeatResponse.Assignment assignment(ConsumerMember member) {
        var byTopic = new TreeMap<Uuid, ConsumerGroupHeartbeatResponse.TopicPartitions>();
        for (PartitionId partition : member.current().assigned().keySet()) {
            byTopic.computeIfAbsent(
                            partition.topicId(),
                            id -> new ConsumerGroupHeartbeatResponse.TopicPartitions().topicId(id))
                    .partitions()
                    .add(partition.partition());
        }
        var assignment = new ConsumerGroupHeartbeatResponse.Assignment();
        assignment.topicPartitions().addAll(byTopic.values());
        return assignment;
    }

    // Leaving the group

    private static @Nullable HeartbeatError checkLeave(
            @Nullable Group known, ConsumerGroupHeartbeatRequest request) {
        if (known instanceof ConsumerGroup group) {
            return checkIdentity(group, request);
        }
        return HeartbeatError.groupNotFoundOnLeave(GroupType.CONSUMER, known, request.groupId());
    }

    private ConsumerGroupHeartbeatResponse leave(
            ConsumerGroupHeartbeatRequest request, CoordinatorResult result) {
        ConsumerGroup group = Objects.requireNonNull(store.get(request.groupId()));
        ConsumerMember member = Objects.requireNonNull(group.member(request.memberId()));
        if (request.memberEpoch() == MemberEpochs.LEAVING_TEMPORARILY) {
            members.leaveTemporarily(group, member, result);
        } else {
            members.remove(group, Set.of(member), result);
        }
        return new ConsumerGroupHeartbeatResponse()
                .memberId(request.memberId())
                .memberEpoch(request.memberEpoch());
    }
}
