package dev.odradek.groups.consumer;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.classic.ClassicProtocol;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.heartbeat.MemberTimer;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ShardExecutor;
import dev.odradek.groups.shard.UndoLog;
import java.util.Set;
import java.util.function.Supplier;

/// The consumer groups of a shard. Handles record replay and timers, and has one delegate for each
/// API.
@OwnedBy("coordinator queue")
public final class ConsumerGroups {
    /// The services of the node that consumer groups depend on.
    ///
    /// @param topics supplies the latest topic metadata on each call
    public record Dependencies(Supplier<TopicsView> topics, RegexResolver regexResolver) {}

    private final GroupDirectory directory;
    private final ConsumerGroupStore store;
    private final HeartbeatFastPath fastPath;
    private final Members members;
    private final ConsumerGroupHeartbeat heartbeat;
    private final ConsumerGroupDescribe describe;
    private final ClassicMembers classicMembers;

    /// @param classicMaxSize the maximum size of a classic group
    /// @param executor runs the callbacks of asynchronous lookups as operations of the shard
    /// @param newMemberId supplies a unique ID on each call
    /// @param onRebalance called when a group rebalances
    public ConsumerGroups(
            GroupDirectory directory,
            UndoLog undo,
            ConsumerGroupSettings settings,
            int classicMaxSize,
            ClassicProtocol classic,
            Dependencies dependencies,
            ShardExecutor executor,
            Supplier<String> newMemberId,
            Runnable onRebalance) {
        this.directory = directory;
        Supplier<TopicsView> topics = dependencies.topics();
        fastPath = new HeartbeatFastPath(settings, topics);
        store = new ConsumerGroupStore(directory, undo, fastPath);
        var assignments = new TargetAssignments(store, settings);
        var regexes =
                new RegexSubscriptions(
                        store,
                        settings,
                        assignments,
                        dependencies.regexResolver(),
                        topics,
                        executor);
        var migration = new Migration(store, settings, classicMaxSize, classic);
        members =
                new Members(store, settings, assignments, regexes, migration, topics, onRebalance);
        heartbeat =
                new ConsumerGroupHeartbeat(
                        directory,
                        store,
                        settings,
                        migration,
                        members,
                        assignments,
                        fastPath,
                        topics,
                        newMemberId);
        describe = new ConsumerGroupDescribe(directory, assignments, topics);
        classicMembers =
                new ClassicMembers(
                        store, settings, migration, members, assignments, topics, newMemberId);
    }

    public ConsumerGroupHeartbeat heartbeat() {
        return heartbeat;
    }

    public HeartbeatFastPath fastPath() {
        return fastPath;
    }

    public ConsumerGroupDescribe describe() {
        return describe;
    }

    public ClassicMembers classicMembers() {
        return classicMembers;
    }

    /// Returns whether `groupId` names a consumer group with members. Classic protocol requests for
    /// such a group go to [#classicMembers].
    public boolean hasMembers(String groupId) {
        return store.get(groupId) instanceof ConsumerGroup group && !group.isEmpty();
    }

    /// Returns whether `groupId` names a consumer group without members.
    public boolean isEmpty(String groupId) {
        return store.get(groupId) instanceof ConsumerGroup group && group.isEmpty();
    }

    /// Deletes the group so that a classic group can replace it. Committed offsets are kept.
    ///
    /// @param groupId the ID of an empty consumer group
    public void deleteForConversion(String groupId, CoordinatorResult result) {
        store.write(store.getOrCreate(groupId).tombstones(), result);
    }

    /// @return false if the record is not a consumer group record
    public boolean replay(CoordinatorRecord record) {
        return store.replay(record);
    }

    public void onLoaded(CoordinatorResult result) {
        for (Group group : directory.all()) {
            members.startTimers(group.groupId(), result);
        }
    }

    public void onTimer(MemberTimer timer, CoordinatorResult result) {
        ConsumerGroup group = store.get(timer.groupId());
        ConsumerMember member = group == null ? null : group.member(timer.memberId());
        if (group != null && member != null && MemberTimers.expire(timer, member, result)) {
            members.remove(group, Set.of(member), result);
        }
    }
}
