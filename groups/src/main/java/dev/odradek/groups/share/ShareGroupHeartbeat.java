package dev.odradek.groups.share;

import dev.odradek.groups.assignor.GroupSpec;
import dev.odradek.groups.assignor.MemberSpec;
import dev.odradek.groups.assignor.Racks;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.heartbeat.GroupEpochs;
import dev.odradek.groups.heartbeat.HeartbeatError;
import dev.odradek.groups.heartbeat.MemberEpochs;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.heartbeat.TopicsHash;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Handles ShareGroupHeartbeat, with which a member joins, reports its state or leaves.
///
/// Source of checks, errors and messages: Kafka 4.3.1 KafkaApis, GroupCoordinatorService,
/// GroupMetadataManager.
public final class ShareGroupHeartbeat {
    private static final int MAX_MEMBER_ID_LENGTH = 36;

    private final ShareGroupStore store;
    private final ShareSettings settings;
    private final ShareStateLifecycle stateLifecycle;
    private final Supplier<TopicsView> topics;
    private final Runnable onRebalance;

    ShareGroupHeartbeat(
            ShareGroupStore store,
            ShareSettings settings,
            ShareStateLifecycle stateLifecycle,
            Supplier<TopicsView> topics,
            Runnable onRebalance) {
        this.store = store;
        this.settings = settings;
        this.stateLifecycle = stateLifecycle;
        this.topics = topics;
        this.onRebalance = onRebalance;
    }

    /// Performs the validation that needs no group state.
    ///
    /// @return the error response, or null if the request is valid
    public static @Nullable ShareGroupHeartbeatResponse checkRequest(
            ShareGroupHeartbeatRequest request) {
        String validationError = validationError(request);
        return validationError == null
                ? null
                : errorResponse(new HeartbeatError(ErrorCode.INVALID_REQUEST, validationError));
    }

    private static @Nullable String validationError(ShareGroupHeartbeatRequest request) {
        if (request.memberId().isEmpty() || request.memberId().length() > MAX_MEMBER_ID_LENGTH) {
            return "Invalid member id in the request.";
        } else if (request.memberId().isBlank()) {
            return "MemberId can't be empty.";
        } else if (request.groupId().isBlank()) {
            return "GroupId can't be empty.";
        } else if (request.rackId() != null && request.rackId().isBlank()) {
            return "RackId can't be empty.";
        } else if (request.memberEpoch() == MemberEpochs.JOINING) {
            List<String> names = request.subscribedTopicNames();
            return names == null || names.isEmpty()
                    ? "SubscribedTopicNames must be set in first request."
                    : null;
        }
        return request.memberEpoch() < MemberEpochs.LEAVING ? "MemberEpoch is invalid." : null;
    }

    /// @param request a request that passed [#checkRequest]
    public ShareGroupHeartbeatResponse heartbeat(
            ClientContext client, ShareGroupHeartbeatRequest request, CoordinatorResult result) {
        boolean leaves = request.memberEpoch() == MemberEpochs.LEAVING;
        HeartbeatError rejection = leaves ? checkLeave(request) : check(request);
        if (rejection != null) {
            return errorResponse(rejection);
        }
        ShareGroup group = store.getOrCreate(request.groupId());
        if (leaves) {
            remove(group, request.memberId(), result);
            return new ShareGroupHeartbeatResponse()
                    .memberId(request.memberId())
                    .memberEpoch(request.memberEpoch());
        }
        return handleHeartbeat(client, request, group, result);
    }

    private static ShareGroupHeartbeatResponse errorResponse(HeartbeatError rejection) {
        return new ShareGroupHeartbeatResponse()
                .errorCode(rejection.error().code())
                .errorMessage(rejection.message());
    }

    // Member validation

    private @Nullable HeartbeatError checkLeave(ShareGroupHeartbeatRequest request) {
        Group known = store.getOfAnyType(request.groupId());
        if (known instanceof ShareGroup group) {
            return group.member(request.memberId()) == null
                    ? HeartbeatError.unknownMember(request.groupId(), request.memberId())
                    : null;
        }
        return HeartbeatError.groupNotFoundOnLeave(GroupType.SHARE, known, request.groupId());
    }

    private @Nullable HeartbeatError check(ShareGroupHeartbeatRequest request) {
        boolean joins = request.memberEpoch() == MemberEpochs.JOINING;
        Group known = store.getOfAnyType(request.groupId());
        if (!(known instanceof ShareGroup group)) {
            return known == null && joins
                    ? null
                    : HeartbeatError.groupNotFound(GroupType.SHARE, known, request.groupId());
        }
        ShareMember member = group.member(request.memberId());
        if (member == null && group.memberCount() >= settings.maxSize()) {
            return HeartbeatError.groupFull(GroupType.SHARE, settings.maxSize());
        } else if (joins) {
            return null;
        }
        return member == null
                ? HeartbeatError.unknownMember(request.groupId(), request.memberId())
                : checkEpoch(member, request.memberEpoch());
    }

    /// Validates the member epoch. Also accepts the previous epoch, because the response that
    /// carried the latest epoch may have been lost.
    private static @Nullable HeartbeatError checkEpoch(ShareMember member, int received) {
        if (received == member.epoch()
                || (received < member.epoch() && received == member.previousEpoch())) {
            return null;
        }
        String detail =
                received > member.epoch()
                        ? ""
                        : ", and it does not match the previous member epoch ("
                                + member.previousEpoch()
                                + ")";
        return HeartbeatError.fencedEpoch(GroupType.SHARE, received, member.epoch(), detail);
    }

    // Joins and regular heartbeats

    private ShareGroupHeartbeatResponse handleHeartbeat(
            ClientContext client,
            ShareGroupHeartbeatRequest request,
            ShareGroup group,
            CoordinatorResult result) {
        TopicsView view = topics.get();
        ShareMember known = group.member(request.memberId());
        ShareMember before = known == null ? ShareMember.unknown(request.memberId()) : known;
        ShareMember.Profile profile = profile(before.profile(), client, request);
        if (!profile.equals(before.profile())) {
            store.write(ShareRecords.profile(group.groupId(), before.with(profile)), result);
        }
        boolean isDue =
                !profile.topics().equals(before.profile().topics()) || hasUnassigned(group, view);
        boolean epochBumped = maybeBumpEpoch(group, isDue, view, result);
        assign(group, view, result);
        ShareMember updated = reconcile(group, before.with(profile), epochBumped, view, result);
        restartSessionTimer(group, updated.memberId(), result);
        Map<Uuid, StatePartitions.Topic> missing =
                group.state()
                        .missing(
                                group.topics(), view, result.nowMs(), settings.initializeRetryMs());
        if (missing.isEmpty()) {
            stateLifecycle.audit(group, view, settings.initializeRetryMs(), result);
        } else {
            stateLifecycle.initialize(group, missing, result);
        }

        var response =
                new ShareGroupHeartbeatResponse()
                        .memberId(updated.memberId())
                        .memberEpoch(updated.epoch())
                        .heartbeatIntervalMs(settings.of(request.groupId()).heartbeatIntervalMs());
        // A request that sets the subscription always receives the assignment, even if it is
        // unchanged.
        boolean isFull = request.subscribedTopicNames() != null;
        return isFull || !updated.assigned().equals(before.assigned())
                ? response.assignment(assignment(updated))
                : response;
    }

    /// Merges the fields that the request sets into the member's previous profile.
    private static ShareMember.Profile profile(
            ShareMember.Profile before, ClientContext client, ShareGroupHeartbeatRequest request) {
        List<String> names = request.subscribedTopicNames();
        return new ShareMember.Profile(
                request.rackId() == null ? before.rackId() : request.rackId(),
                client.clientId(),
                client.clientHost(),
                names == null ? before.topics() : new HashSet<>(names));
    }

    private static ShareGroupHeartbeatResponse.Assignment assignment(ShareMember member) {
        return new ShareGroupHeartbeatResponse.Assignment()
                .topicPartitions(
                        ShareRecords.byTopic(
                                member.assigned(),
                                (id, partitions) ->
                                        new ShareGroupHeartbeatResponse.TopicPartitions()
                                                .topicId(id)
                                                .partitions(partitions)));
    }

    /// Returns whether the initialized partitions of any subscribed topic differ from those in the
    /// target assignment.
    private static boolean hasUnassigned(ShareGroup group, TopicsView view) {
        GroupEpochs epochs = group.epochs();
        if (epochs.assignment() < epochs.group()) {
            return false;
        }
        var assigned = new HashMap<Uuid, Set<Integer>>();
        for (Map<Uuid, Set<Integer>> target : group.targets().values()) {
            target.forEach((id, partitions) ->
                    assigned.computeIfAbsent(id, _ -> new HashSet<>()).addAll(partitions));
        }
        Set<String> names = group.topics();
        for (var topic : group.state().initialized().entrySet()) {
            String name = topic.getValue().name();
            // Compare the topic ID too, because the topic may have been deleted while the group had
            // no coordinator.
            if (names.contains(name)
                    && view.idOf(name).equals(topic.getKey())
                    && !topic.getValue().partitions().equals(assigned.get(topic.getKey()))) {
                return true;
            }
        }
        return false;
    }

    /// Bumps the group epoch if the metadata of the subscribed topics changed.
    ///
    /// @param isDue whether to bump the epoch regardless of the topics
    /// @return whether the epoch was bumped
    private boolean maybeBumpEpoch(
            ShareGroup group, boolean isDue, TopicsView view, CoordinatorResult result) {
        if (!isDue && group.isChecked(view.contentVersion())) {
            return false;
        }
        long hash = TopicsHash.of(group.topics(), view);
        GroupEpochs epochs = group.epochs();
        boolean bumps = isDue || hash != epochs.metadataHash();
        if (bumps) {
            onRebalance.run();
            store.write(ShareRecords.groupEpoch(group.groupId(), epochs.group() + 1, hash), result);
        }
        group.markChecked(view.contentVersion(), hash);
        return bumps;
    }

    /// Computes the target assignment for the latest group epoch, unless the assignment interval
    /// has not yet elapsed.
    private void assign(ShareGroup group, TopicsView view, CoordinatorResult result) {
        GroupEpochs epochs = group.epochs();
        String groupId = group.groupId();
        if (epochs.assignment() >= epochs.group()
                || !settings.of(groupId).mayAssign(epochs.assignedAtMs(), result.nowMs())) {
            return;
        }
        var members = new HashMap<String, MemberSpec>();
        var subscriptions = new HashSet<Set<String>>();
        for (ShareMember member : group.members()) {
            Set<String> names = member.profile().topics();
            subscriptions.add(names);
            members.put(
                    member.memberId(),
                    new MemberSpec(
                            null,
                            existing(names, view),
                            group.targets().getOrDefault(member.memberId(), Map.of())));
        }
        var assignments =
                settings.assignor()
                        .assign(
                                new GroupSpec(
                                        members,
                                        subscriptions.size() <= 1,
                                        view::partitionCount,
                                        new GroupRacks(group, view)),
                                group.state().assignable());
        for (String memberId : members.keySet()) {
            Map<Uuid, Set<Integer>> now = assignments.getOrDefault(memberId, Map.of());
            if (!now.equals(group.targets().get(memberId))) {
                store.write(ShareRecords.target(groupId, memberId, now), result);
            }
        }
        store.write(ShareRecords.assignmentEpoch(groupId, epochs.group(), result.nowMs()), result);
    }

    private record GroupRacks(ShareGroup group, TopicsView view) implements Racks {
        @Override
        public @Nullable String ofMember(String memberId) {
            ShareMember member = group.member(memberId);
            return member == null ? null : member.profile().rackId();
        }

        @Override
        public List<String> ofReplicas(Uuid topicId, int partition) {
            return view.racks(topicId, partition);
        }
    }

    /// Returns the IDs of the existing topics in the iteration order of `names`, which affects the
    /// assignment.
    private static Set<Uuid> existing(Set<String> names, TopicsView view) {
        var ids = new LinkedHashSet<Uuid>();
        for (String name : names) {
            Uuid id = view.idOf(name);
            if (!id.isZero()) {
                ids.add(id);
            }
        }
        return ids;
    }

    /// Moves a member to its target assignment.
    ///
    /// @param epochBumped whether the group epoch was bumped, in which case the member may own
    ///   partitions of deleted or unsubscribed topics
    private ShareMember reconcile(
            ShareGroup group,
            ShareMember member,
            boolean epochBumped,
            TopicsView view,
            CoordinatorResult result) {
        int epoch = group.epochs().assignment();
        if (!epochBumped && member.epoch() == epoch) {
            return member;
        }
        var assigned = new HashMap<>(group.targets().getOrDefault(member.memberId(), Map.of()));
        assigned.keySet().retainAll(existing(member.profile().topics(), view));
        ShareMember updated =
                member.epoch() == epoch
                        ? member.with(epoch, member.previousEpoch(), assigned)
                        : member.with(epoch, member.epoch(), assigned);
        if (!updated.equals(member)) {
            store.write(ShareRecords.current(group.groupId(), updated), result);
        }
        return updated;
    }

    // Leaving the group

    /// Removes a member that left or timed out. The remaining members receive its partitions with
    /// their next heartbeat.
    void remove(ShareGroup group, String memberId, CoordinatorResult result) {
        String groupId = group.groupId();
        store.write(ShareRecords.memberTombstones(groupId, memberId), result);
        store.write(
                ShareRecords.groupEpoch(
                        groupId,
                        group.epochs().group() + 1,
                        TopicsHash.of(group.topics(), topics.get())),
                result);
        if (group.isEmpty()) {
            // Write a timestamp of 0, so that the next member to join does not wait for the
            // assignment interval.
            store.write(ShareRecords.assignmentEpoch(groupId, group.epochs().group(), 0), result);
        }
        MemberTimers.cancel(group, memberId, result);
        result.whenCommitted((error, next) -> {
            ShareGroup now = store.get(groupId);
            if (error != ErrorCode.NONE && now != null && now.member(memberId) != null) {
                restartSessionTimer(now, memberId, next);
            }
        });
    }

    /// Restarts the member's session timeout.
    void restartSessionTimer(ShareGroup group, String memberId, CoordinatorResult result) {
        int timeoutMs = settings.of(group.groupId()).sessionTimeoutMs();
        MemberTimers.awaitHeartbeat(group, memberId, timeoutMs, result);
    }
}
