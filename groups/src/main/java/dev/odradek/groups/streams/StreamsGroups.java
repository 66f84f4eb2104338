package dev.odradek.groups.streams;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.directory.GroupEvent;
import dev.odradek.groups.heartbeat.MemberTimer;
import dev.odradek.groups.heartbeat.MemberTimers;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ShardContext;
import java.util.ArrayList;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The streams groups of a shard. Handles record replay and timers, and has one delegate for each
/// API.
@OwnedBy("coordinator queue")
public final class StreamsGroups {
    private final GroupDirectory directory;
    private final StreamsSettings settings;
    private final InitialDelays delays = new InitialDelays();
    private final StreamsGroupStore store;
    private final StreamsMembers members;
    private final StreamsGroupHeartbeat heartbeat;
    private final StreamsGroupDescribe describe;
    private final DescriptionUpdates descriptionUpdates;
    private final DescriptionDeletions descriptionDeletions;

    /// @param topics supplies the latest topic metadata on each call
    /// @param events receives each event with its count
    public StreamsGroups(
            GroupDirectory directory,
            ShardContext context,
            StreamsSettings settings,
            Supplier<TopicsView> topics,
            StreamsTopicCreator internalTopics,
            ObjIntConsumer<GroupEvent> events) {
        this.directory = directory;
        this.settings = settings;
        store =
                new StreamsGroupStore(
                        directory, topics, delays, settings.descriptions() != null, context.undo());
        var calls = new DescriptionCalls(settings.descriptions(), store, context.executor());
        descriptionUpdates = new DescriptionUpdates(directory, store, calls);
        descriptionDeletions = new DescriptionDeletions(directory, store, calls, events);
        members = new StreamsMembers(store, settings);
        heartbeat =
                new StreamsGroupHeartbeat(
                        directory,
                        store,
                        settings,
                        members,
                        delays,
                        internalTopics,
                        descriptionUpdates,
                        topics,
                        () -> events.accept(GroupEvent.STREAMS_REBALANCE, 1));
        describe = new StreamsGroupDescribe(directory, settings, calls);
    }

    public StreamsGroupHeartbeat heartbeat() {
        return heartbeat;
    }

    public StreamsGroupDescribe describe() {
        return describe;
    }

    public DescriptionUpdates descriptionUpdates() {
        return descriptionUpdates;
    }

    public DescriptionDeletions descriptionDeletions() {
        return descriptionDeletions;
    }

    /// Called with each check for expired offsets and groups.
    ///
    /// @param hasOffsets tests whether a group has committed offsets
    public void onExpiry(Predicate<String> hasOffsets, CoordinatorResult result) {
        descriptionUpdates.prune();
        descriptionDeletions.cleanUp(hasOffsets, result);
    }

    /// Returns whether `groupId` names a streams group without members.
    public boolean isEmpty(String groupId) {
        return store.get(groupId) instanceof StreamsGroup group && group.isEmpty();
    }

    /// Deletes the group so that a classic group can replace it. Committed offsets are kept.
    ///
    /// @param groupId the ID of an empty streams group
    public void deleteForConversion(String groupId, CoordinatorResult result) {
        if (store.get(groupId) instanceof StreamsGroup group) {
            group.onDelete(result);
            group.tombstones().forEach(tombstone -> store.write(tombstone, result));
        }
    }

    /// @return false if the record is not a streams group record
    public boolean replay(CoordinatorRecord record) {
        return store.replay(record);
    }

    public void onLoaded(CoordinatorResult result) {
        for (Group group : directory.all()) {
            members.startTimers(group.groupId(), result);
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

    /// Computes the first assignment after the initial delay. If the topology has not been resolved
    /// since the first member joined, or the assignor fails, the next heartbeat computes it
    /// instead.
    private void assign(StreamsGroup group, CoordinatorResult result) {
        StreamsGroup.Epochs epochs = group.epochs();
        ConfiguredTopology configured = group.configured();
        StreamsSettings.PerGroup own = settings.of(group.groupId());
        if (group.isEmpty()
                || configured == null
                || epochs.assignment() >= epochs.group()
                || !TargetTasks.hasIntervalElapsed(
                        group, own.assignmentIntervalMs(), result.nowMs())) {
            return;
        }
        var records = new ArrayList<CoordinatorRecord>();
        new TargetTasks(group, own.assignor(), epochs.assignmentConfigs())
                .assign(null, configured, epochs.group(), result.nowMs(), records);
        records.forEach(result::append);
    }
}
