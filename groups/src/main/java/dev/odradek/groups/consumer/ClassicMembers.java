package dev.odradek.groups.consumer;

import dev.odradek.groups.classic.AssignmentProtocol;
import dev.odradek.groups.classic.ClassicGroup;
import dev.odradek.groups.heartbeat.GroupEpochs;
import dev.odradek.groups.heartbeat.MemberTimer;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.coordinator.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import dev.odradek.wire.coordinator.ConsumerGroupMemberMetadataValue.ClassicProtocol;
import dev.odradek.wire.coordinator.ConsumerProtocolSubscription;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.HeartbeatResponse;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupResponse;
import dev.odradek.wire.message.LeaveGroupRequest;
import dev.odradek.wire.message.LeaveGroupResponse;
import dev.odradek.wire.message.SyncGroupRequest;
import dev.odradek.wire.message.SyncGroupResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves the members of a consumer group that use the classic protocol. Each such member
/// rebalances independently: a heartbeat response makes it rejoin, JoinGroup reconciles it, and
/// SyncGroup returns its assignment. No member is the group leader, because the coordinator
/// computes the assignment.
///
/// Source: Kafka 4.3.1 GroupMetadataManager.classicGroupJoinToConsumerGroup and related methods.
public final class ClassicMembers {
    private static final int MEMBER_ID_REQUIRED_SINCE = 4;

    private final ConsumerGroupStore store;
    private final ConsumerGroupSettings settings;
    private final Migration migration;
    private final Members members;
    private final TargetAssignments assignments;
    private final Supplier<TopicsView> topics;
    private final Supplier<String> newMemberId;

    ClassicMembers(
            ConsumerGroupStore store,
            ConsumerGroupSettings settings,
            Migration migration,
            Members members,
            TargetAssignments assignments,
            Supplier<TopicsView> topics,
            Supplier<String> newMemberId) {
        this.store = store;
        this.settings = settings;
        this.migration = migration;
        this.members = members;
        this.assignments = assignments;
        this.topics = topics;
        this.newMemberId = newMemberId;
    }

    // JoinGroup

    /// @param request a request for a consumer group that has members
    public void join(
            ClientContext client,
            JoinGroupRequest request,
            ResponseFuture<JoinGroupResponse> future,
            CoordinatorResult result) {
        ConsumerGroup group = group(request.groupId());
        ErrorCode error = checkJoin(group, request);
        if (error != ErrorCode.NONE) {
            result.complete(future, new JoinGroupResponse().errorCode(error.code()));
            return;
        }
        String memberId = request.memberId().isEmpty() ? newMemberId.get() : request.memberId();
        if (request.memberId().isEmpty()
                && request.groupInstanceId() == null
                && client.apiVersion() >= MEMBER_ID_REQUIRED_SINCE) {
            result.complete(
                    future,
                    new JoinGroupResponse()
                            .memberId(memberId)
                            .errorCode(ErrorCode.MEMBER_ID_REQUIRED.code()));
            return;
        }
        ConsumerProtocolSubscription subscription =
                EmbeddedProtocol.subscription(request.protocols().getFirst().metadata());
        if (subscription == null) {
            result.complete(
                    future,
                    new JoinGroupResponse()
                            .errorCode(ErrorCode.INCONSISTENT_GROUP_PROTOCOL.code()));
            return;
        }
        ConsumerMember joined = join(group, client, request, memberId, subscription, result);
        result.complete(
                future,
                new JoinGroupResponse()
                        .memberId(memberId)
                        .generationId(joined.epoch())
                        .protocolType(ClassicGroup.CONSUMER_PROTOCOL_TYPE)
                        .protocolName(request.protocols().getFirst().name()));
    }

    private ErrorCode checkJoin(ConsumerGroup group, JoinGroupRequest request) {
        if (settings.migrationPolicy() == MigrationPolicy.DISABLED) {
            return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
        }
        boolean isNew =
                group.member(request.memberId()) == null
                        && group.staticMember(request.groupInstanceId()) == null;
        if (isNew && group.memberCount() >= settings.maxSize()) {
            return ErrorCode.GROUP_MAX_SIZE_REACHED;
        }
        boolean isSupported =
                ClassicGroup.CONSUMER_PROTOCOL_TYPE.equals(request.protocolType())
                        && request.protocols().stream()
                                .anyMatch(p -> isSupportedByAll(group, p.name()));
        if (!isSupported) {
            return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
        }
        return request.groupInstanceId() == null || request.memberId().isEmpty()
                ? ErrorCode.NONE
                : check(group, request.memberId(), request.groupInstanceId());
    }

    /// Returns whether all classic members support the protocol, so that the group can still use it
    /// after a downgrade to a classic group.
    private static boolean isSupportedByAll(ConsumerGroup group, String protocol) {
        for (ConsumerMember member : group.members()) {
            ClassicMemberMetadata classic = member.profile().classic();
            if (classic != null
                    && classic.supportedProtocols().stream()
                            .noneMatch(p -> p.name().equals(protocol))) {
                return false;
            }
        }
        return true;
    }

    private ConsumerMember join(
            ConsumerGroup group,
            ClientContext client,
            JoinGroupRequest request,
            String memberId,
            ConsumerProtocolSubscription subscription,
            CoordinatorResult result) {
        TopicsView view = topics.get();
        ConsumerMember holder = group.staticMember(request.groupInstanceId());
        ConsumerMember before = group.member(memberId);
        if (holder != null && !holder.memberId().equals(memberId)) {
            before = members.replace(group, holder, memberId, result);
        } else if (before == null) {
            before = ConsumerMember.unknown(memberId);
        }
        MemberProfile profile = profile(before.profile(), client, request, subscription);
        boolean subscriptionChanged = members.update(group, before, profile, client, view, result);
        Set<PartitionId> owned = EmbeddedProtocol.owned(subscription, view);

        List<ConsumerMember> all = List.copyOf(group.members());
        if (holder != null && !holder.usesClassicProtocol() && migration.isDowngradeDue(all)) {
            // This member replaced the last member that used the consumer protocol.
            GroupEpochs epochs = group.epochs();
            ConsumerMember member = member(group, memberId);
            if (epochs.assignment() >= epochs.group()) {
                member = members.reconcile(group, member, subscriptionChanged, owned, view, result);
            }
            // Rebalance after the downgrade if any member is still reconciling, because a stable
            // classic group would never finish that reconciliation.
            boolean rebalances =
                    !group.members().stream()
                            .allMatch(each -> each.current().isReconciledTo(epochs.group()));
            members.restartTimersOnFailure(group.groupId(), result);
            migration.downgrade(group, List.copyOf(group.members()), rebalances, view, result);
            return member;
        }
        assignments.assign(group, view, result);
        ConsumerMember joined =
                members.reconcile(
                        group, member(group, memberId), subscriptionChanged, owned, view, result);
        group.pendingRejoin().remove(memberId);
        result.cancel(MemberTimer.of(MemberTimer.Kind.JOIN, group, memberId));
        MemberTimers.awaitHeartbeat(
                group, joined.memberId(), settings.sessionTimeoutMs(group, joined), result);
        result.schedule(
                MemberTimer.of(MemberTimer.Kind.SYNC, group, memberId),
                profile.rebalanceTimeoutMs());
        return joined;
    }

    private static MemberProfile profile(
            MemberProfile before,
            ClientContext client,
            JoinGroupRequest request,
            ConsumerProtocolSubscription subscription) {
        var protocols = new ArrayList<AssignmentProtocol>();
        request.protocols()
                .forEach(p -> protocols.add(new AssignmentProtocol(p.name(), p.metadata())));
        String rackId = Migration.rack(subscription);
        return new MemberProfile(
                request.groupInstanceId() == null ? before.instanceId() : request.groupInstanceId(),
                rackId == null ? before.rackId() : rackId,
                client.clientId(),
                client.clientHost(),
                client.apiVersion() == 0
                        ? request.sessionTimeoutMs()
                        : request.rebalanceTimeoutMs(),
                new HashSet<>(subscription.topics()),
                "",
                before.serverAssignor(),
                Migration.classicMetadata(request.sessionTimeoutMs(), protocols));
    }

    // SyncGroup

    /// @param request a request for a consumer group that has members
    public void sync(
            SyncGroupRequest request,
            ResponseFuture<SyncGroupResponse> future,
            CoordinatorResult result) {
        ConsumerGroup group = group(request.groupId());
        ErrorCode error =
                check(group, request.memberId(), request.groupInstanceId(), request.generationId());
        ConsumerMember member = group.member(request.memberId());
        ClassicMemberMetadata classic = member == null ? null : member.profile().classic();
        if (error != ErrorCode.NONE || member == null || classic == null) {
            result.complete(future, new SyncGroupResponse().errorCode(error.code()));
            return;
        }
        ClassicProtocol protocol = classic.supportedProtocols().getFirst();
        if (differs(request.protocolType(), ClassicGroup.CONSUMER_PROTOCOL_TYPE)
                || differs(request.protocolName(), protocol.name())) {
            result.complete(
                    future,
                    new SyncGroupResponse()
                            .errorCode(ErrorCode.INCONSISTENT_GROUP_PROTOCOL.code()));
            return;
        }
        // A member that must revoke partitions first receives its reduced assignment, and rejoins
        // afterwards.
        if (group.epochs().assignment() > member.epoch()
                && member.current().state() != MemberState.UNREVOKED_PARTITIONS) {
            awaitJoin(group, member, result);
            result.complete(
                    future,
                    new SyncGroupResponse().errorCode(ErrorCode.REBALANCE_IN_PROGRESS.code()));
            return;
        }
        result.cancel(MemberTimer.of(MemberTimer.Kind.SYNC, group, member.memberId()));
        MemberTimers.awaitHeartbeat(
                group, member.memberId(), settings.sessionTimeoutMs(group, member), result);
        result.complete(
                future,
                new SyncGroupResponse()
                        .protocolType(request.protocolType())
                        .protocolName(request.protocolName())
                        .assignment(
                                EmbeddedProtocol.assignment(
                                        member.current().assigned().keySet(),
                                        protocol.metadata(),
                                        topics.get())));
    }

    private static boolean differs(@Nullable String requested, String expected) {
        return requested != null && !requested.equals(expected);
    }

    // Heartbeat

    /// @param request a request for a consumer group that has members
    public HeartbeatResponse heartbeat(HeartbeatRequest request, CoordinatorResult result) {
        ConsumerGroup group = group(request.groupId());
        ErrorCode error =
                check(group, request.memberId(), request.groupInstanceId(), request.generationId());
        ConsumerMember member = group.member(request.memberId());
        if (error == ErrorCode.NONE && member != null) {
            MemberTimers.awaitHeartbeat(
                    group, member.memberId(), settings.sessionTimeoutMs(group, member), result);
            members.assignForClassicMembers(group, result);
            if (mustRejoin(group, member)) {
                awaitJoin(group, member, result);
                error = ErrorCode.REBALANCE_IN_PROGRESS;
            }
        }
        return new HeartbeatResponse().errorCode(error.code());
    }

    /// Returns whether there is a newer assignment, the member must revoke partitions, or the
    /// partitions that it is waiting for have been released.
    private static boolean mustRejoin(ConsumerGroup group, ConsumerMember member) {
        return member.epoch() < group.epochs().assignment()
                || switch (member.current().state()) {
                    case UNREVOKED_PARTITIONS -> true;
                    case UNRELEASED_PARTITIONS -> !awaitsUnreleasedPartitions(group, member);
                    case STABLE, UNKNOWN -> false;
                };
    }

    private static boolean awaitsUnreleasedPartitions(ConsumerGroup group, ConsumerMember member) {
        var target = group.target(member.memberId());
        if (target == null) {
            return false;
        }
        for (var topic : target.entrySet()) {
            for (int partition : topic.getValue()) {
                var id = new PartitionId(topic.getKey(), partition);
                if (!member.current().assigned().containsKey(id) && group.isOwned(id)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Starts the timer within which the member must rejoin, unless it is already running. The
    /// timer lasts for the member's rebalance timeout.
    private static void awaitJoin(
            ConsumerGroup group, ConsumerMember member, CoordinatorResult result) {
        if (group.pendingRejoin().add(member.memberId())) {
            result.schedule(
                    MemberTimer.of(MemberTimer.Kind.JOIN, group, member.memberId()),
                    member.profile().rebalanceTimeoutMs());
        }
    }

    // LeaveGroup

    /// @param request a request for a consumer group that has members
    public LeaveGroupResponse leave(LeaveGroupRequest request, CoordinatorResult result) {
        ConsumerGroup group = group(request.groupId());
        var response = new LeaveGroupResponse();
        Set<ConsumerMember> leaving = new LinkedHashSet<>();
        for (LeaveGroupRequest.MemberIdentity identity : request.members()) {
            // An administrator identifies members by instance ID only.
            ConsumerMember member =
                    identity.memberId().isEmpty()
                            ? group.staticMember(identity.groupInstanceId())
                            : group.member(identity.memberId());
            ErrorCode error =
                    member == null && identity.memberId().isEmpty()
                            ? ErrorCode.UNKNOWN_MEMBER_ID
                            : identity.memberId().isEmpty()
                                    ? ErrorCode.NONE
                                    : check(group, identity.memberId(), identity.groupInstanceId());
            if (error == ErrorCode.NONE && member != null) {
                leaving.add(member);
            }
            response.members()
                    .add(
                            new LeaveGroupResponse.MemberResponse()
                                    .memberId(identity.memberId())
                                    .groupInstanceId(identity.groupInstanceId())
                                    .errorCode(error.code()));
        }
        members.remove(group, leaving, result);
        return response;
    }

    // Member validation

    private static ErrorCode check(
            ConsumerGroup group, String memberId, @Nullable String instanceId, int generation) {
        ErrorCode error = check(group, memberId, instanceId);
        ConsumerMember member = group.member(memberId);
        if (error != ErrorCode.NONE || member == null) {
            return error;
        }
        if (!member.usesClassicProtocol()) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        return member.epoch() == generation ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION;
    }

    private static ErrorCode check(
            ConsumerGroup group, String memberId, @Nullable String instanceId) {
        if (instanceId == null) {
            return group.member(memberId) == null ? ErrorCode.UNKNOWN_MEMBER_ID : ErrorCode.NONE;
        }
        ConsumerMember holder = group.staticMember(instanceId);
        if (holder == null) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        return holder.memberId().equals(memberId) ? ErrorCode.NONE : ErrorCode.FENCED_INSTANCE_ID;
    }

    private ConsumerGroup group(String groupId) {
        return Objects.requireNonNull(store.get(groupId));
    }

    private static ConsumerMember member(ConsumerGroup group, String memberId) {
        return Objects.requireNonNull(group.member(memberId));
    }
}
