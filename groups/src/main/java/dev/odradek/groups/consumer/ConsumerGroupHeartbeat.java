package dev.odradek.groups.consumer;

import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.classic.ClassicGroup;
import dev.odradek.groups.classic.Membership;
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
    private static final int CLIENT_NAMES_MEMBER_SINCE = 1;

    private static final int UNCHANGED = -1;

    private final GroupDirectory directory;
    private final ConsumerGroupStore store;
    private final ConsumerGroupSettings settings;
    private final Migration migration;
    private final Members members;
    private final TargetAssignments assignments;
    private final RestingMembers resting;
    private final Supplier<TopicsView> topics;
    private final Supplier<String> newMemberId;

    ConsumerGroupHeartbeat(
            GroupDirectory directory,
            ConsumerGroupStore store,
            ConsumerGroupSettings settings,
            Migration migration,
            Members members,
            TargetAssignments assignments,
            RestingMembers resting,
            Supplier<TopicsView> topics,
            Supplier<String> newMemberId) {
        this.directory = directory;
        this.store = store;
        this.settings = settings;
        this.migration = migration;
        this.members = members;
        this.assignments = assignments;
        this.resting = resting;
        this.topics = topics;
        this.newMemberId = newMemberId;
    }

    /// Performs the validation that needs no coordinator state.
    ///
    /// @return the error response, or null if the request is valid
    public static @Nullable ConsumerGroupHeartbeatResponse checkRequest(
            ConsumerGroupHeartbeatRequest request, int apiVersion, List<Assignor> assignors) {
        String fault = fault(request, apiVersion);
        if (fault != null) {
            return rejected(new HeartbeatError(ErrorCode.INVALID_REQUEST, fault));
        }
        String wanted = request.serverAssignor();
        if (wanted == null || assignors.stream().anyMatch(each -> each.name().equals(wanted))) {
            return null;
        }
        return rejected(
                new HeartbeatError(
                        ErrorCode.UNSUPPORTED_ASSIGNOR,
                        "ServerAssignor "
                                + wanted
                                + " is not supported. Supported assignors: "
                                + assignors.stream()
                                        .map(Assignor::name)
                                        .collect(Collectors.joining(", "))
                                + "."));
    }

    private static @Nullable String fault(ConsumerGroupHeartbeatRequest q, int apiVersion) {
        int epoch = q.memberEpoch();
        boolean needsId =
                apiVersion >= CLIENT_NAMES_MEMBER_SINCE
                        || epoch > MemberEpochs.JOINING
                        || epoch == MemberEpochs.LEAVING;
        if (needsId && isBlank(q.memberId())) {
            return "MemberId can't be empty.";
        } else if (isBlank(q.groupId())) {
            return "GroupId can't be empty.";
        } else if (isBlank(q.instanceId())) {
            return "InstanceId can't be empty.";
        } else if (isBlank(q.rackId())) {
            return "RackId can't be empty.";
        } else if (epoch == MemberEpochs.JOINING) {
            if (q.rebalanceTimeoutMs() == UNCHANGED) {
                return "RebalanceTimeoutMs must be provided in first request.";
            } else if (q.topicPartitions() == null || !q.topicPartitions().isEmpty()) {
                return "TopicPartitions must be empty when (re-)joining.";
            } else if (q.subscribedTopicNames() == null && q.subscribedTopicRegex() == null) {
                return "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when"
                        + " (re-)joining.";
            }
        } else if (epoch == MemberEpochs.LEAVING_TEMPORARILY && q.instanceId() == null) {
            return "InstanceId can't be null.";
        } else if (epoch < MemberEpochs.LEAVING_TEMPORARILY) {
            return "MemberEpoch is invalid.";
        }
        return null;
    }

    private static boolean isBlank(@Nullable String text) {
        return text != null && text.isBlank();
    }

    /// @param q a request that passed [#checkRequest]
    public ConsumerGroupHeartbeatResponse heartbeat(
            ClientContext client, ConsumerGroupHeartbeatRequest q, CoordinatorResult result) {
        Group known = directory.get(q.groupId());
        boolean leaves = q.memberEpoch() < MemberEpochs.JOINING;
        HeartbeatError rejection = leaves ? checkLeave(known, q) : check(known, q);
        if (rejection != null) {
            return rejected(rejection);
        }
        return leaves ? leave(q, result) : report(client, q, known, result);
    }

    private static ConsumerGroupHeartbeatResponse rejected(HeartbeatError rejection) {
        return new ConsumerGroupHeartbeatResponse()
                .errorCode(rejection.error().code())
                .errorMessage(rejection.message());
    }

    // Member validation

    private @Nullable HeartbeatError check(@Nullable Group known, ConsumerGroupHeartbeatRequest q) {
        boolean joins = q.memberEpoch() == MemberEpochs.JOINING;
        if (known instanceof ConsumerGroup group) {
            HeartbeatError rejection = joins ? checkJoin(group, q) : checkMember(group, q);
            return rejection != null ? rejection : checkRegex(group, q);
        }
        if (known == null && !joins) {
            return HeartbeatError.groupNotFound(GroupType.CONSUMER, known, q.groupId());
        }
        if (known instanceof ClassicGroup group && joins && !group.isEmpty()) {
            HeartbeatError rejection = migration.checkUpgrade(group);
            boolean isMember = group.memberships().stream().anyMatch(m -> isReplacedBy(m, q));
            rejection = rejection != null || isMember ? rejection : checkSize(group.size());
            return rejection != null ? rejection : checkRegex(null, q);
        }
        return known == null || (joins && known instanceof ClassicGroup)
                ? checkRegex(null, q)
                : HeartbeatError.wrongType(GroupType.CONSUMER, q.groupId());
    }

    private static boolean isReplacedBy(Membership member, ConsumerGroupHeartbeatRequest q) {
        return member.memberId().equals(q.memberId())
                || (q.instanceId() != null && q.instanceId().equals(member.instanceId()));
    }

    private @Nullable HeartbeatError checkSize(int size) {
        return size < settings.maxSize()
                ? null
                : HeartbeatError.groupFull(GroupType.CONSUMER, settings.maxSize());
    }

    private @Nullable HeartbeatError checkJoin(
            ConsumerGroup group, ConsumerGroupHeartbeatRequest q) {
        ConsumerMember holder = group.instance(q.instanceId());
        if (holder == null) {
            return group.member(q.memberId()) == null ? checkSize(group.memberCount()) : null;
        }
        boolean isFree =
                holder.speaksClassic() || holder.epoch() == MemberEpochs.LEAVING_TEMPORARILY;
        return isFree
                ? null
                : new HeartbeatError(
                        ErrorCode.UNRELEASED_INSTANCE_ID,
                        "Static member "
                                + q.memberId()
                                + " with instance id "
                                + q.instanceId()
                                + " cannot join the group because the instance id is owned by "
                                + holder.memberId()
                                + " member.");
    }

    private static @Nullable HeartbeatError checkMember(
            ConsumerGroup group, ConsumerGroupHeartbeatRequest q) {
        HeartbeatError rejection = checkIdentity(group, q);
        ConsumerMember member = group.member(q.memberId());
        return rejection != null || member == null ? rejection : checkEpoch(member, q);
    }

    private static @Nullable HeartbeatError checkIdentity(
            ConsumerGroup group, ConsumerGroupHeartbeatRequest q) {
        if (q.instanceId() == null) {
            return group.member(q.memberId()) != null
                    ? null
                    : HeartbeatError.unknownMember(group.groupId(), q.memberId());
        }
        ConsumerMember holder = group.instance(q.instanceId());
        if (holder == null) {
            return new HeartbeatError(
                    ErrorCode.UNKNOWN_MEMBER_ID, "Instance id " + q.instanceId() + " is unknown.");
        }
        return holder.memberId().equals(q.memberId())
                ? null
                : new HeartbeatError(
                        ErrorCode.FENCED_INSTANCE_ID,
                        "Static member "
                                + q.memberId()
                                + " with instance id "
                                + q.instanceId()
                                + " was fenced by member "
                                + holder.memberId()
                                + ".");
    }

    private static @Nullable HeartbeatError checkEpoch(
            ConsumerMember member, ConsumerGroupHeartbeatRequest q) {
        Set<TopicPartitionId> owned = owned(q);
        CurrentAssignment current = member.current();
        if (current.state() == MemberState.UNKNOWN && (owned == null || !owned.isEmpty())) {
            return new HeartbeatError(
                    ErrorCode.FENCED_MEMBER_EPOCH,
                    "The consumer group member is in a unknown state. The member must abandon all"
                            + " its partitions and rejoin.");
        }
        int received = q.memberEpoch();
        // The response that carried the latest epoch may have been lost.
        boolean missedOne =
                received == current.previousEpoch()
                        && owned != null
                        && current.assigned().keySet().containsAll(owned);
        if (received == current.epoch() || (received < current.epoch() && missedOne)) {
            return null;
        }
        return HeartbeatError.fencedEpoch(GroupType.CONSUMER, received, current.epoch());
    }

    private static @Nullable HeartbeatError checkRegex(
            @Nullable ConsumerGroup group, ConsumerGroupHeartbeatRequest q) {
        String regex = q.subscribedTopicRegex();
        if (regex == null || regex.isEmpty() || (group != null && group.subscribers(regex) > 0)) {
            return null;
        }
        String fault = TopicRegexes.fault(regex);
        return fault.isEmpty()
                ? null
                : new HeartbeatError(
                        ErrorCode.INVALID_REGULAR_EXPRESSION,
                        "SubscribedTopicRegex `"
                                + regex
                                + "` is not a valid regular expression: "
                                + fault
                                + ".");
    }

    // Joins and regular heartbeats

    private ConsumerGroupHeartbeatResponse report(
            ClientContext client,
            ConsumerGroupHeartbeatRequest q,
            @Nullable Group known,
            CoordinatorResult result) {
        TopicsView view = topics.get();
        ConsumerGroup group = enter(q.groupId(), known, view, result);
        String memberId = q.memberId().isEmpty() ? newMemberId.get() : q.memberId();
        ConsumerMember before = memberFor(group, memberId, q, result);
        Set<TopicPartitionId> owned = owned(q);

        boolean subscriptionChanged =
                members.update(
                        group, before, profile(before.profile(), client, q), client, view, result);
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

        if (result.recordCount() == 0 && group.isAtRest() && RestingMembers.saysNothingNew(q)) {
            letRest(group, updated, view.contentVersion(), result);
        }

        ConsumerGroupHeartbeatResponse response =
                RestingMembers.response(memberId, updated.epoch(), settings.of(q.groupId()));
        // A full request gets a full response.
        boolean isFull =
                q.rebalanceTimeoutMs() != UNCHANGED
                        && (q.subscribedTopicNames() != null || q.subscribedTopicRegex() != null)
                        && owned != null;
        boolean hasChanged = !updated.current().assigned().equals(before.current().assigned());
        return q.memberEpoch() == MemberEpochs.JOINING || isFull || hasChanged
                ? response.assignment(assignment(updated))
                : response;
    }

    /// Enables the heartbeat fast path for the member once the group's records are committed,
    /// provided that the member has not changed.
    private void letRest(
            ConsumerGroup group,
            ConsumerMember member,
            long topicsVersion,
            CoordinatorResult result) {
        result.whenCommitted((error, _) -> {
            if (error == ErrorCode.NONE
                    && group.equals(store.get(group.groupId()))
                    && member.equals(group.member(member.memberId()))) {
                resting.rest(group, member, topicsVersion);
            }
        });
    }

    /// Returns the consumer group, creating it or converting a classic group if necessary.
    private ConsumerGroup enter(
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
            ConsumerGroupHeartbeatRequest q,
            CoordinatorResult result) {
        ConsumerMember holder = group.instance(q.instanceId());
        if (holder != null && q.memberEpoch() == MemberEpochs.JOINING) {
            return members.replace(group, holder, memberId, result);
        }
        ConsumerMember member = group.member(memberId);
        return member == null ? ConsumerMember.unknown(memberId) : member;
    }

    /// Merges the fields that the request sets into the member's previous profile.
    private static MemberProfile profile(
            MemberProfile before, ClientContext client, ConsumerGroupHeartbeatRequest q) {
        List<String> names = q.subscribedTopicNames();
        return new MemberProfile(
                q.instanceId() == null ? before.instanceId() : q.instanceId(),
                q.rackId() == null ? before.rackId() : q.rackId(),
                client.clientId(),
                client.clientHost(),
                q.rebalanceTimeoutMs() == UNCHANGED
                        ? before.rebalanceTimeoutMs()
                        : q.rebalanceTimeoutMs(),
                names == null ? before.topics() : new HashSet<>(names),
                q.subscribedTopicRegex() == null ? before.regex() : q.subscribedTopicRegex(),
                q.serverAssignor() == null ? before.serverAssignor() : q.serverAssignor(),
                null);
    }

    private static @Nullable Set<TopicPartitionId> owned(ConsumerGroupHeartbeatRequest q) {
        List<ConsumerGroupHeartbeatRequest.TopicPartitions> topics = q.topicPartitions();
        if (topics == null) {
            return null;
        }
        var owned = new HashSet<TopicPartitionId>();
        topics.forEach(topic ->
                topic.partitions()
                        .forEach(p -> owned.add(new TopicPartitionId(topic.topicId(), p))));
        return owned;
    }

    private static ConsumerGroupHeartbeatResponse.Assignment assignment(ConsumerMember member) {
        var byTopic = new TreeMap<Uuid, ConsumerGroupHeartbeatResponse.TopicPartitions>();
        for (TopicPartitionId partition : member.current().assigned().keySet()) {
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
            @Nullable Group known, ConsumerGroupHeartbeatRequest q) {
        if (known instanceof ConsumerGroup group) {
            return checkIdentity(group, q);
        }
        return HeartbeatError.groupNotFoundOnLeave(GroupType.CONSUMER, known, q.groupId());
    }

    private ConsumerGroupHeartbeatResponse leave(
            ConsumerGroupHeartbeatRequest q, CoordinatorResult result) {
        ConsumerGroup group = Objects.requireNonNull(store.get(q.groupId()));
        ConsumerMember member = Objects.requireNonNull(group.member(q.memberId()));
        if (q.memberEpoch() == MemberEpochs.LEAVING_TEMPORARILY) {
            members.leaveForNow(group, member, result);
        } else {
            members.remove(group, Set.of(member), result);
        }
        return new ConsumerGroupHeartbeatResponse()
                .memberId(q.memberId())
                .memberEpoch(q.memberEpoch());
    }
}
