package dev.odradek.groups.streams;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.heartbeat.MemberTimer;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.UndoLog;
import java.util.ArrayList;
import java.util.function.Supplier;

/// The streams groups of a shard: a class for each API, and what records and timers mean.
@OwnedBy("coordinator queue")
public final class StreamsGroups {
    private final GroupDirectory directory;
    private final StreamsSettings settings;
    private final InitialDelays delays = new InitialDelays();
    private final StreamsGroupStore store;
    private final StreamsMembers members;
    private final StreamsGroupHeartbeat heartbeat;
    private final StreamsGroupDescribe describe;

    /// @param topics the newest metadata, each time
    /// @param onRebalance told when a heartbeat makes a group's epoch rise
    public StreamsGroups(
            GroupDirectory directory,
            UndoLog undo,
            StreamsSettings settings,
            Supplier<TopicsView> topics,
            InternalTopics internalTopics,
            Runnable onRebalance) {
        this.directory = directory;
        this.settings = settings;
        store = new StreamsGroupStore(directory, topics, delays, undo);
        members = new StreamsMembers(store, settings);
        heartbeat =
                new StreamsGroupHeartbeat(
                        directory,
                        store,
                        settings,
                        members,
                        delays,
                        internalTopics,
                        topics,
                        onRebalance);
        describe = new StreamsGroupDescribe(directory);
    }

    public StreamsGroupHeartbeat heartbeat() {
        return heartbeat;
    }

    public StreamsGroupDescribe describe() {
        return describe;
    }

    /// Whether there is a streams group of that id, without members.
    public boolean isEmpty(String groupId) {
        return store.get(groupId) instanceof StreamsGroup group && group.isEmpty();
    }

    /// Makes room for a classic group. The offsets stay.
    ///
    /// @param groupId of an empty streams group
    public void giveWay(String groupId, CoordinatorResult result) {
        if (store.get(groupId) instanceof StreamsGroup group) {
            group.onDelete(result);
            for (CoordinatorRecord tombstone : group.tombstones()) {
                store.replay(tombstone);
                result.appendWithoutReplay(tombstone);
            }
        }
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
        StreamsGroup group = store.get(timer.groupId());
        StreamsMember member = group == null ? null : group.member(timer.memberId());
        if (group != null && member != null && MemberTimers.expire(timer, member, result)) {
            members.remove(group, member, result);
        }
    }

    public void onTimer(InitialDelayTimer timer, CoordinatorResult result) {
        delays.onTimer(timer.groupId());
        StreamsGroup group = store.get(timer.groupId());
        if (group != null) {
            assign(group, result);
        }
    }

    /// The first assignment, after all members had time to come. Should nobody have looked at the
    /// topics since the first of them came, their next heartbeat brings it.
    private void assign(StreamsGroup group, CoordinatorResult result) {
        StreamsGroup.Epochs epochs = group.epochs();
        ConfiguredTopology configured = group.configured();
        int intervalMs = settings.of(group.groupId()).assignmentIntervalMs();
        if (group.isEmpty()
                || configured == null
                || epochs.assignment() >= epochs.group()
                || !TargetTasks.isTime(group, intervalMs, result.nowMs())) {
            return;
        }
        var records = new ArrayList<CoordinatorRecord>();
        TargetTasks.assign(
                group,
                null,
                configured,
                epochs.group(),
                epochs.assignmentConfigs(),
                result.nowMs(),
                records);
        records.forEach(result::append);
    }
}
