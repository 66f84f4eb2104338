package dev.odradek.groups.classic;

import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupResponse;
import dev.odradek.wire.message.SyncGroupResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Handles JoinGroup.
///
/// Source: Kafka 4.3.1 GroupMetadataManager.classicGroupJoin; KIP-345 (static members), KIP-394
/// (member ID required), KIP-814 (a static leader rejoins without a rebalance).
public final class JoinGroup {
    private static final int MEMBER_ID_REQUIRED_SINCE = 4;
    private static final int SKIP_ASSIGNMENT_SINCE = 9;

    private final GroupDirectory directory;
    private final ClassicGroupSettings settings;
    private final Rebalances rebalances;
    private final Supplier<String> memberIdSuffix;

    /// The context of one JoinGroup request.
    private record Join(
            ClientContext client,
            ClassicGroup group,
            JoinGroupRequest request,
            List<AssignmentProtocol> protocols,
            ResponseFuture<JoinGroupResponse> future,
            CoordinatorResult result) {
        void reject(String memberId, ErrorCode error) {
            result.complete(future, errorResponse(memberId, error));
        }

        ClassicMember.JoinOptions joinOptions() {
            int rebalanceTimeoutMs =
                    client.apiVersion() == 0
                            ? request.sessionTimeoutMs()
                            : request.rebalanceTimeoutMs();
            return new ClassicMember.JoinOptions(
                    rebalanceTimeoutMs, request.sessionTimeoutMs(), protocols);
        }
    }

    /// @param memberIdSuffix supplies the random part of member IDs, unique on each call
    JoinGroup(
            GroupDirectory directory,
            ClassicGroupSettings settings,
            Rebalances rebalances,
            Supplier<String> memberIdSuffix) {
        this.directory = directory;
        this.settings = settings;
        this.rebalances = rebalances;
        this.memberIdSuffix = memberIdSuffix;
    }

    /// @param future receives the response, possibly only when the group's join phase ends
    public void join(
            ClientContext client,
            JoinGroupRequest request,
            ResponseFuture<JoinGroupResponse> future,
            CoordinatorResult result) {
        var protocols = new ArrayList<AssignmentProtocol>();
        request.protocols()
                .forEach(p -> protocols.add(new AssignmentProtocol(p.name(), p.metadata())));
        Group known = directory.get(request.groupId());
        boolean isUnknownMember = request.memberId().isEmpty();
        switch (known) {
            case ClassicGroup group ->
                    join(new Join(client, group, request, protocols, future, result));
            case null -> {
                var group = new ClassicGroup(request.groupId(), result.nowMs());
                if (!isUnknownMember) {
                    result.complete(
                            future, errorResponse(request.memberId(), ErrorCode.UNKNOWN_MEMBER_ID));
                } else if (!group.supports(request.protocolType(), protocols)) {
                    result.complete(
                            future, errorResponse("", ErrorCode.INCONSISTENT_GROUP_PROTOCOL));
                } else {
                    directory.put(group);
                    join(new Join(client, group, request, protocols, future, result));
                    result.appendWithoutReplay(ClassicRecords.empty(group));
                    result.whenCommitted(
                            (error, next) -> failMembersIfNotCommitted(group, error, next));
                }
            }
            default ->
                    result.complete(
                            future, errorResponse("", ErrorCode.INCONSISTENT_GROUP_PROTOCOL));
        }
    }

    static JoinGroupResponse errorResponse(String memberId, ErrorCode error) {
        return new JoinGroupResponse().memberId(memberId).errorCode(error.code());
    }

    private void join(Join join) {
        ClassicGroup group = join.group();
        String memberId = join.request().memberId();
        if (!canAccept(group, knownMember(group, join.request()))) {
            group.remove(memberId);
            join.reject("", ErrorCode.GROUP_MAX_SIZE_REACHED);
            // The rebalance may have been waiting only for the member that was just removed.
            rebalances.completeJoinIfAllJoined(group, join.result());
        } else if (group.isIn(GroupState.DEAD)) {
            join.reject(memberId, ErrorCode.COORDINATOR_NOT_AVAILABLE);
        } else if (!group.supports(join.request().protocolType(), join.protocols())) {
            join.reject(memberId, ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        } else if (memberId.isEmpty()) {
            joinWithoutId(join);
        } else {
            joinWithId(join);
        }
    }

    private void joinWithoutId(Join join) {
        ClassicGroup group = join.group();
        String instanceId = join.request().groupInstanceId();
        String prefix = instanceId != null ? instanceId : join.client().clientId();
        String newMemberId = prefix + "-" + memberIdSuffix.get();
        if (instanceId != null) {
            String holder = group.memberIdOfInstance(instanceId);
            ClassicMember old = holder == null ? null : group.member(holder);
            if (old != null) {
                replaceStaticMember(join, old, newMemberId);
            } else {
                add(join, newMemberId);
            }
        } else if (join.client().apiVersion() >= MEMBER_ID_REQUIRED_SINCE) {
            group.addPendingJoin(newMemberId);
            ClassicSessions.extend(
                    group, newMemberId, join.request().sessionTimeoutMs(), join.result());
            join.reject(newMemberId, ErrorCode.MEMBER_ID_REQUIRED);
        } else {
            add(join, newMemberId);
        }
    }

    private void joinWithId(Join join) {
        ClassicGroup group = join.group();
        String memberId = join.request().memberId();
        String instanceId = join.request().groupInstanceId();
        if (group.isPendingJoin(memberId)) {
            if (instanceId != null) {
                // Pending IDs are only issued to dynamic members.
                join.reject(memberId, ErrorCode.UNKNOWN_MEMBER_ID);
            } else {
                add(join, memberId);
            }
            return;
        }
        ErrorCode error = group.checkMember(memberId, instanceId);
        ClassicMember member = group.member(memberId);
        if (error != ErrorCode.NONE || member == null) {
            join.reject(memberId, error == ErrorCode.NONE ? ErrorCode.UNKNOWN_MEMBER_ID : error);
            return;
        }
        boolean isUnchanged = member.joinOptions().protocols().equals(join.protocols());
        switch (group.state()) {
            case PREPARING_REBALANCE -> rejoin(join, member);
            // An unchanged request means that the member missed the response, so resend it.
            case COMPLETING_REBALANCE -> {
                if (isUnchanged) {
                    join.result()
                            .complete(join.future(), Rebalances.joinResponse(group, member, false));
                } else {
                    rejoin(join, member);
                }
            }
            // The leader rejoins when something outside the group changes, such as a topic's
            // partition count.
            case STABLE -> {
                if (isUnchanged && !group.isLeader(memberId)) {
                    join.result()
                            .complete(join.future(), Rebalances.joinResponse(group, member, false));
                } else {
                    rejoin(join, member);
                }
            }
            case EMPTY, DEAD -> join.reject(memberId, ErrorCode.UNKNOWN_MEMBER_ID);
        }
    }

    private void add(Join join, String memberId) {
        ClassicGroup group = join.group();
        var request = join.request();
        var identity =
                new ClassicMember.Identity(
                        memberId,
                        request.groupInstanceId(),
                        join.client().clientId(),
                        join.client().clientHost());
        var member = new ClassicMember(identity, join.joinOptions());
        member.isNew(true);
        if (group.isIn(GroupState.PREPARING_REBALANCE)
                && group.previousState() == GroupState.EMPTY) {
            group.newMemberAdded(true);
        }
        group.add(member, request.protocolType(), join.future());
        // An offset commit may have just created the group, which is removed if that write fails.
        join.result()
                .whenCommitted((error, next) -> {
                    if (!group.equals(directory.get(group.groupId()))) {
                        failMembersIfNotCommitted(group, error, next);
                    }
                });
        ClassicSessions.extend(
                group, memberId, ClassicGroupSettings.NEW_MEMBER_JOIN_TIMEOUT_MS, join.result());
        rebalances.advance(group, join.result());
    }

    private void rejoin(Join join, ClassicMember member) {
        // Complete any earlier JoinGroup that this member abandoned.
        Rebalances.respondToJoin(
                join.group(),
                member,
                errorResponse(member.memberId(), ErrorCode.REBALANCE_IN_PROGRESS),
                join.result());
        join.group().update(member, join.joinOptions(), join.future());
        rebalances.advance(join.group(), join.result());
    }

    /// Handles a static member that rejoins under a new member ID, and fences the old ID.
    private void replaceStaticMember(Join join, ClassicMember old, String newMemberId) {
        ClassicGroup group = join.group();
        CoordinatorResult result = join.result();
        String leaderBefore = group.leaderId();
        ClassicMember.JoinOptions optionsBefore = old.joinOptions();
        fence(group, old, result);
        ClassicSessions.cancel(group, old.memberId(), result);
        ClassicMember member = group.replace(old, newMemberId);
        ClassicSessions.extend(group, member, result);
        group.update(member, join.joinOptions(), join.future());
        switch (group.state()) {
            case STABLE -> {
                String protocol = group.selectProtocol();
                if (protocol.equals(group.protocolName())
                        && !changesTopics(join, optionsBefore.protocols(), protocol)) {
                    persistReplacement(join, old.memberId(), optionsBefore, member, leaderBefore);
                } else {
                    rebalances.prepare(group, result);
                }
            }
            // The leader may be computing an assignment for the old member ID.
            case COMPLETING_REBALANCE -> rebalances.prepare(group, result);
            case PREPARING_REBALANCE -> rebalances.completeJoinIfAllJoined(group, result);
            case EMPTY, DEAD -> join.reject("", ErrorCode.UNKNOWN_MEMBER_ID);
        }
    }

    /// Returns whether a static consumer rejoins with different subscribed topics, in which case
    /// its existing assignment is out of date.
    private static boolean changesTopics(
            Join join, List<AssignmentProtocol> before, String protocol) {
        if (!ClassicGroup.CONSUMER_PROTOCOL_TYPE.equals(join.request().protocolType())) {
            return false;
        }
        Set<String> topicsBefore = SubscriptionParser.topics(before, protocol);
        Set<String> topics = SubscriptionParser.topics(join.protocols(), protocol);
        return topicsBefore != null && topics != null && !topics.equals(topicsBefore);
    }

    private void persistReplacement(
            Join join,
            String oldMemberId,
            ClassicMember.JoinOptions optionsBefore,
            ClassicMember member,
            @Nullable String leaderBefore) {
        ClassicGroup group = join.group();
        join.result().appendWithoutReplay(ClassicRecords.group(group, group.assignments()));
        join.result()
                .whenCommitted((error, next) -> {
                    if (group.member(member.memberId()) != member) {
                        return;
                    }
                    if (error != ErrorCode.NONE) {
                        if (join.future().equals(member.join())) {
                            group.awaitJoin(member, null);
                            join.future().fail(error);
                        }
                        // Once a rebalance has started, other members may have only the new
                        // protocols in common with this one.
                        if (group.isIn(GroupState.STABLE)) {
                            group.update(member, optionsBefore, member.join());
                        }
                        if (!member.awaitsJoin() && member.sync() == null) {
                            ClassicSessions.cancel(group, member.memberId(), next);
                            ClassicSessions.extend(group, group.replace(member, oldMemberId), next);
                        }
                    } else if (join.client().apiVersion() >= SKIP_ASSIGNMENT_SINCE) {
                        boolean isLeader = group.isLeader(member.memberId());
                        if (isLeader && !group.allSupportProtocol()) {
                            // A member has joined during the write, and has no metadata for the
                            // leader's member list. The rebalance that it started responds.
                            return;
                        }
                        Rebalances.respondToJoin(
                                group,
                                member,
                                Rebalances.joinResponse(group, member, isLeader),
                                next);
                    } else {
                        // Reporting the old member ID as the leader keeps the client from computing
                        // an assignment.
                        var response =
                                Rebalances.joinResponse(
                                        group, member.memberId(), new ArrayList<>(), false);
                        response.leader(leaderBefore == null ? "" : leaderBefore);
                        Rebalances.respondToJoin(group, member, response, next);
                    }
                });
    }

    private static void fence(ClassicGroup group, ClassicMember old, CoordinatorResult result) {
        Rebalances.respondToJoin(
                group, old, errorResponse(old.memberId(), ErrorCode.FENCED_INSTANCE_ID), result);
        Rebalances.respondToSync(
                old,
                new SyncGroupResponse().errorCode(ErrorCode.FENCED_INSTANCE_ID.code()),
                result);
    }

    /// Fails the pending requests and ends the sessions of a group whose record could not be
    /// written.
    static void failMembersIfNotCommitted(
            ClassicGroup group, ErrorCode error, CoordinatorResult next) {
        if (error == ErrorCode.NONE) {
            return;
        }
        for (ClassicMember member : List.copyOf(group.members())) {
            ResponseFuture<JoinGroupResponse> join = member.join();
            if (join != null) {
                group.awaitJoin(member, null);
                join.fail(error);
            }
            ResponseFuture<SyncGroupResponse> sync = member.sync();
            if (sync != null) {
                member.sync(null);
                sync.fail(error);
            }
            ClassicSessions.cancel(group, member.memberId(), next);
        }
    }

    /// Returns the member that sent the request, or the static member that it replaces, or null for
    /// a new member.
    private static @Nullable ClassicMember knownMember(
            ClassicGroup group, JoinGroupRequest request) {
        String instanceId = request.groupInstanceId();
        String holder = instanceId == null ? null : group.memberIdOfInstance(instanceId);
        return group.member(
                holder != null && request.memberId().isEmpty() ? holder : request.memberId());
    }

    /// Returns whether the group can accept the member. During the join phase, only members that
    /// have rejoined count toward the maximum size. If that maximum was lowered, the members that
    /// rejoin last are therefore rejected.
    private boolean canAccept(ClassicGroup group, @Nullable ClassicMember member) {
        return switch (group.state()) {
            case EMPTY, DEAD -> true;
            case PREPARING_REBALANCE ->
                    (member != null && member.awaitsJoin())
                            || group.awaitingJoin() < settings.maxSize();
            case COMPLETING_REBALANCE, STABLE ->
                    member != null || group.size() < settings.maxSize();
        };
    }
}
