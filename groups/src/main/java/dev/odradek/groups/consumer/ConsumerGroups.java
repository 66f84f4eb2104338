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
import dev.odradek.groups.shard.Reentry;
import dev.odradek.groups.shard.UndoLog;
import java.util.Set;
import java.util.function.Supplier;

/// The consumer groups of a shard: a class for each API, and what records and timers mean.
@OwnedBy("coordinator queue")
public final class ConsumerGroups {
    /// What consumer groups ask of the rest of the node.
    ///
    /// @param topics the newest metadata, each time
    public record Surroundings(Supplier<TopicsView> topics, RegexResolver regexResolver) {}

    private final GroupDirectory directory;
    private final ConsumerGroupStore store;
    private final RestingMembers resting;
    private final Members members;
    private final ConsumerGroupHeartbeat heartbeat;
    private final ConsumerGroupDescribe describe;
    private final ClassicMembers classicMembers;

    /// @param classicSizeMax the most members of a classic group
    /// @param reentry for what is looked up beside the coordinator
    /// @param newMemberId a new unique text each time
    /// @param onRebalance told when members have partitions assigned anew
    public ConsumerGroups(
            GroupDirectory directory,
            UndoLog undo,
            ConsumerGroupSettings settings,
            int classicSizeMax,
            ClassicProtocol classic,
            Surroundings surroundings,
            Reentry reentry,
            Supplier<String> newMemberId,
            Runnable onRebalance) {
        this.directory = directory;
        Supplier<TopicsView> topics = surroundings.topics();
        resting = new RestingMembers(settings, topics);
        store = new ConsumerGroupStore(directory, undo, resting);
        var assignments = new TargetAssignments(store, settings);
        var regexes =
                new RegexSubscriptions(
                        store,
                        settings,
                        assignments,
                        surroundings.regexResolver(),
                        topics,
                        reentry);
        var migration = new Migration(store, settings, classicSizeMax, classic);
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
                        resting,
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

    public RestingMembers resting() {
        return resting;
    }

    public ConsumerGroupDescribe describe() {
        return describe;
    }

    public ClassicMembers classicMembers() {
        return classicMembers;
    }

    /// Whether requests of the classic protocol for this group are for [#classicMembers].
    public boolean hasMembers(String groupId) {
        return store.get(groupId) instanceof ConsumerGroup group && !group.isEmpty();
    }

    /// Whether there is a consumer group of that id, without members.
    public boolean isEmpty(String groupId) {
        return store.get(groupId) instanceof ConsumerGroup group && group.isEmpty();
    }

    /// Makes room for a classic group. The offsets stay.
    ///
    /// @param groupId of an empty consumer group
    public void giveWay(String groupId, CoordinatorResult result) {
        store.write(store.getOrCreate(groupId).tombstones(), result);
    }

    /// @return false when the record is of another kind
    public boolean replay(CoordinatorRecord record) {
        return store.replay(record);
    }

    public void onLoaded(CoordinatorResult result) {
        for (Group group : directory.all()) {
            members.await(group.groupId(), result);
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
