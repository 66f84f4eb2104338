package dev.odradek.groups.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.heartbeat.HeartbeatError;
import dev.odradek.groups.heartbeat.MemberTimer;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The share groups of a shard. Handles record replay and timers, and has one delegate for each
/// API.
@OwnedBy("coordinator queue")
public final class ShareGroups {
    private final ShareGroupStore store;
    private final StateRequests requests;
    private final Supplier<TopicsView> topics;
    private final ShareGroupHeartbeat heartbeat;
    private final ShareGroupDescribe describe;
    private final ShareGroupOffsets offsets;

    /// @param topics supplies the latest topic metadata on each call
    /// @param states access to the cluster's share coordinators
    /// @param onRebalance called when a group needs a new assignment
    public ShareGroups(
            GroupDirectory directory,
            ShardContext context,
            ShareSettings settings,
            Supplier<TopicsView> topics,
            ShareStates states,
            Runnable onRebalance) {
        this.topics = topics;
        store = new ShareGroupStore(directory, context.undo());
        requests = new StateRequests(states, context.executor());
        var stateLifecycle = new ShareStateLifecycle(store, requests);
        heartbeat = new ShareGroupHeartbeat(store, settings, stateLifecycle, topics, onRebalance);
        describe = new ShareGroupDescribe(store, settings.assignor(), topics);
        offsets = new ShareGroupOffsets(store, stateLifecycle, requests, topics);
    }

    public ShareGroupHeartbeat heartbeat() {
        return heartbeat;
    }

    public ShareGroupDescribe describe() {
        return describe;
    }

    public ShareGroupOffsets offsets() {
        return offsets;
    }

    /// Returns the error message for a group that does not exist or is not a share group.
    static String notFound(@Nullable Group known, String groupId) {
        return HeartbeatError.groupNotFoundOnLeave(GroupType.SHARE, known, groupId).message();
    }

    /// @return false if the record is not a share group record
    public boolean replay(CoordinatorRecord record) {
        return store.replay(record, 0);
    }

    public void onLoaded(CoordinatorResult result) {
        for (ShareGroup group : store.all()) {
            group.members()
                    .forEach(member ->
                            heartbeat.restartSessionTimer(group, member.memberId(), result));
        }
    }

    public void onUnloaded(CoordinatorResult result) {
        requests.onUnloaded(result);
    }

    public void onTimer(MemberTimer timer, CoordinatorResult result) {
        ShareGroup group = store.get(timer.groupId());
        ShareMember member = group == null ? null : group.member(timer.memberId());
        if (group != null && member != null && MemberTimers.expire(timer, member, result)) {
            heartbeat.remove(group, member.memberId(), result);
        }
    }

    /// Removes deleted topics from all groups. The share coordinators delete their state for these
    /// topics independently.
    public void onTopicsDeleted(Collection<Uuid> deleted, CoordinatorResult result) {
        Set<Uuid> ids = new HashSet<>(deleted);
        for (ShareGroup group : store.all()) {
            group.cancelPending(ids);
            StatePartitions before = group.state();
            StatePartitions now = before.without(ids);
            if (!now.equals(before)) {
                store.write(group, now, result);
            }
        }
    }

    /// Deletes the share state of groups that are about to be deleted. Non-empty groups and groups
    /// of other types are skipped.
    ///
    /// @param waiting the future that `then` completes; it fails instead if the shard is unloaded
    ///   first
    /// @param then called when all deletions have finished, with the errors of the groups whose
    ///   state could not be deleted
    public void deleteShareState(
            List<String> groupIds,
            ResponseFuture<?> waiting,
            BiConsumer<Map<String, ErrorCode>, CoordinatorResult> then,
            CoordinatorResult result) {
        var requested = new HashMap<String, Map<Uuid, Set<Integer>>>();
        for (String groupId : groupIds) {
            ShareGroup group = store.get(groupId);
            if (group != null && group.isEmpty() && !group.state().isEmpty()) {
                var names = new HashMap<Uuid, String>();
                var partitions = new HashMap<Uuid, Set<Integer>>();
                group.state()
                        .possiblyWithState(topics.get())
                        .forEach((id, topic) -> {
                            names.put(id, topic.name());
                            partitions.put(id, topic.partitions());
                        });
                group.cancelPending(names.keySet());
                store.write(group, StatePartitions.NONE.delete(names), result);
                if (!partitions.isEmpty()) {
                    requested.put(groupId, partitions);
                }
            }
        }
        if (requested.isEmpty()) {
            then.accept(Map.of(), result);
            return;
        }
        var errors = new HashMap<String, ErrorCode>();
        var outstanding = new HashSet<>(requested.keySet());
        requested.forEach((groupId, partitions) ->
                requests.delete(
                        groupId,
                        partitions,
                        waiting,
                        (results, next) -> {
                            ErrorCode error = results.firstError(_ -> true);
                            if (error != ErrorCode.NONE) {
                                errors.put(groupId, error);
                            }
                            outstanding.remove(groupId);
                            if (outstanding.isEmpty()) {
                                then.accept(errors, next);
                            }
                        },
                        result));
    }
}
