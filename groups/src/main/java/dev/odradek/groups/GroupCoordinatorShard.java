package dev.odradek.groups;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.classic.ClassicGroup;
import dev.odradek.groups.classic.ClassicProtocol;
import dev.odradek.groups.classic.ClassicTimer;
import dev.odradek.groups.consumer.ConsumerGroups;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.directory.GroupEvent;
import dev.odradek.groups.directory.GroupType;
import dev.odradek.groups.heartbeat.MemberTimer;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.offsets.CommittedOffset;
import dev.odradek.groups.offsets.GroupOffsets;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.CoordinatorShard;
import dev.odradek.groups.shard.ShardContext;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.share.ShareGroups;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.groups.streams.InitialDelayTimer;
import dev.odradek.groups.streams.StreamsGroups;
import dev.odradek.groups.streams.StreamsTopicCreator;
import dev.odradek.wire.MirrorNote;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.GroupMetadataKey;
import dev.odradek.wire.coordinator.GroupMetadataValue;
import dev.odradek.wire.coordinator.LegacyOffsetCommitKey;
import dev.odradek.wire.coordinator.LegacyOffsetCommitValue;
import dev.odradek.wire.coordinator.OffsetCommitKey;
import dev.odradek.wire.coordinator.OffsetCommitValue;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ListGroupsResponse;
import dev.odradek.wire.message.ListGroupsResponse.ListedGroup;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The groups and offsets of one partition of `__consumer_offsets`.
@OwnedBy("coordinator queue")
public final class GroupCoordinatorShard implements CoordinatorShard {
    private final GroupDirectory directory;
    private final UnfinishedConversions conversions = new UnfinishedConversions();
    private final ClassicProtocol classic;
    private final ConsumerGroups consumer;
    private final StreamsGroups streams;
    private final ClassicRequests classicRequests;
    private final ShareGroups share;
    private final GroupOffsets offsets;
    private final GroupDeletion deletion;
    private final Supplier<TopicsView> topics;

    /// @param context the shard's context, whose undo log is shared with the enclosing
    ///   [dev.odradek.groups.shard.ShardCore]
    /// @param shareStates access to the cluster's share coordinators
    /// @param internalTopics creates the internal topics of streams groups
    /// @param memberIdSuffix supplies the random part of member IDs, unique on each call
    /// @param events receives each event with its count
    public GroupCoordinatorShard(
            GroupCoordinatorSettings settings,
            ShardContext context,
            ConsumerGroups.Dependencies dependencies,
            ShareStates shareStates,
            StreamsTopicCreator internalTopics,
            Supplier<String> memberIdSuffix,
            ObjIntConsumer<GroupEvent> events) {
        UndoLog undo = context.undo();
        topics = dependencies.topics();
        directory = new GroupDirectory(undo);
        classic =
                new ClassicProtocol(
                        directory,
                        settings.classic(),
                        memberIdSuffix,
                        () -> events.accept(GroupEvent.REBALANCE_COMPLETED, 1));
        consumer =
                new ConsumerGroups(
                        directory,
                        undo,
                        settings.consumer(),
                        settings.classic().maxSize(),
                        classic,
                        dependencies,
                        context.executor(),
                        memberIdSuffix,
                        () -> events.accept(GroupEvent.CONSUMER_REBALANCE, 1));
        share =
                new ShareGroups(
                        directory,
                        context,
                        settings.share(),
                        dependencies.topics(),
                        shareStates,
                        () -> events.accept(GroupEvent.SHARE_REBALANCE, 1));
        streams =
                new StreamsGroups(
                        directory,
                        context,
                        settings.streams(),
                        dependencies.topics(),
                        internalTopics,
                        events);
        classicRequests = new ClassicRequests(classic, consumer, streams);
        offsets =
                new GroupOffsets(
                        directory,
                        groupId -> new ClassicGroup(groupId, ClassicGroup.NO_TIMESTAMP),
                        name -> dependencies.topics().get().idOf(name),
                        () -> dependencies.topics().get().offsetsCarryTopicIds(),
                        settings.offsets(),
                        undo,
                        events);
        deletion = new GroupDeletion(directory, offsets, share, streams.descriptionDeletions());
    }

    @Override
    public void replay(long offset, long producerId, CoordinatorRecord record) {
        conversions.observe(record);
        switch (record.key()) {
            case OffsetCommitKey key ->
                    offsets.replay(
                            offset,
                            producerId,
                            key.group(),
                            new TopicPartition(key.topic(), key.partition()),
                            (OffsetCommitValue) record.value());
            case LegacyOffsetCommitKey key ->
                    offsets.replay(
                            offset,
                            producerId,
                            key.group(),
                            new TopicPartition(key.topic(), key.partition()),
                            fromLegacy((LegacyOffsetCommitValue) record.value()));
            case GroupMetadataKey key ->
                    classic.replay(key.group(), (GroupMetadataValue) record.value());
            default ->
                    Invariant.check(
                            consumer.replay(record)
                                    || share.replay(record)
                                    || streams.replay(record),
                            "no replay handler for record key type %d",
                            record.key().apiKey());
        }
    }

    @Override
    public void replayMarker(long producerId, boolean committed) {
        offsets.replayMarker(producerId, committed);
    }

    @Override
    public void onLoaded(CoordinatorResult result) {
        classic.onLoaded(result);
        conversions.take().forEach(groupId -> classic.rebalance(groupId, result));
        consumer.onLoaded(result);
        share.onLoaded(result);
        streams.onLoaded(result);
        offsets.onLoaded(result);
    }

    @Override
    public void onUnloaded(CoordinatorResult result) {
        classic.onUnloaded(result);
        share.onUnloaded(result);
    }

    @Override
    public void onTimer(TimerKey key, CoordinatorResult result) {
        switch (key) {
            case ClassicTimer timer -> classic.onTimer(timer, result);
            case MemberTimer timer -> onMemberTimer(timer, result);
            case InitialDelayTimer timer -> streams.onTimer(timer, result);
            case GroupOffsets.ExpiryTimer _ -> {
                offsets.onExpiry(result);
                streams.onExpiry(groupId -> !offsets.of(groupId).isEmpty(), result);
            }
            default -> Invariant.check(false, "no handler for timer %s", key);
        }
    }

    private void onMemberTimer(MemberTimer timer, CoordinatorResult result) {
        switch (timer.type()) {
            case CONSUMER -> consumer.onTimer(timer, result);
            case SHARE -> share.onTimer(timer, result);
            case STREAMS -> streams.onTimer(timer, result);
            case CLASSIC -> Invariant.check(false, "no handler for timer %s", timer);
        }
    }

    @Override
    public void onTopicsDeleted(Map<String, Uuid> deleted, CoordinatorResult result) {
        result.allowSplit();
        offsets.onTopicsDeleted(deleted, result);
        share.onTopicsDeleted(deleted.values(), result);
    }

    @Override
    public long heapBytes() {
        return directory.heapBytes() + offsets.heapBytes();
    }

    boolean lacksGroup(String groupId) {
        return directory.get(groupId) == null;
    }

    /// Returns the current group and offset counts.
    public GroupCounts counts() {
        var groups = new EnumMap<GroupType, Map<String, Integer>>(GroupType.class);
        for (Group group : directory.all()) {
            groups.computeIfAbsent(group.type(), _ -> new HashMap<>())
                    .merge(group.stateName(), 1, Integer::sum);
        }
        return new GroupCounts(groups, offsets.size());
    }

    ClassicProtocol classic() {
        return classic;
    }

    ConsumerGroups consumer() {
        return consumer;
    }

    ShareGroups share() {
        return share;
    }

    StreamsGroups streams() {
        return streams;
    }

    ClassicRequests classicRequests() {
        return classicRequests;
    }

    GroupDeletion deletion() {
        return deletion;
    }

    GroupOffsets offsets() {
        return offsets;
    }

    /// Handles ListGroups. State filters are case-insensitive, type filters match by name, and an
    /// unknown type matches no group.
    ListGroupsResponse list(ListGroupsRequest request) {
        Set<String> states = new HashSet<>();
        request.statesFilter().forEach(state -> states.add(state.toLowerCase(Locale.ROOT).trim()));
        Set<@Nullable GroupType> types = new HashSet<>();
        request.typesFilter().forEach(type -> types.add(GroupType.of(type)));
        var response = new ListGroupsResponse();
        for (Group group : directory.all()) {
            String state = group.stateName();
            if ((states.isEmpty() || states.contains(state.toLowerCase(Locale.ROOT)))
                    && (types.isEmpty() || types.contains(group.type()))) {
                response.groups()
                        .add(
                                new ListedGroup()
                                        .groupId(group.groupId())
                                        .protocolType(group.protocolType())
                                        .groupState(state)
                                        .groupType(group.type().wireName()));
            }
        }
        return response;
    }

    public List<String> groupIds() {
        return directory.all().stream().map(Group::groupId).toList();
    }

    /// Returns the member count and committed offsets of the first groups, for monitoring.
    ///
    /// @param positionsMax no further group is added after this many positions
    /// @return one element for each of the first IDs; empty for a group that no longer exists
    public List<Optional<GroupProgress>> progress(List<String> groupIds, int positionsMax) {
        var page = new ArrayList<Optional<GroupProgress>>();
        int positions = 0;
        while (page.size() < groupIds.size() && positions < positionsMax) {
            page.add(
                    Optional.ofNullable(directory.get(groupIds.get(page.size())))
                            .map(this::progress));
            positions += 1 + page.getLast().map(group -> group.positions().size()).orElse(0);
        }
        return page;
    }

    private GroupProgress progress(Group group) {
        Map<TopicPartition, CommittedOffset> committed = offsets.of(group.groupId());
        if (MirrorNote.isNoteGroup(group.groupId())) {
            var notes = new TreeMap<TopicPartition, String>();
            committed.forEach((partition, offset) -> notes.put(partition, offset.metadata()));
            return new GroupProgress(group.groupId(), group.memberCount(), List.of(), notes);
        }
        var positions = new ArrayList<GroupProgress.Position>(committed.size());
        committed.forEach((partition, offset) ->
                positions.add(new GroupProgress.Position(partition, offset.offset())));
        TopicsView view = topics.get();
        for (String topic : group.isEmpty() ? Set.<String>of() : group.consumedTopics()) {
            Uuid id = view.idOf(topic);
            int count = id.isZero() ? 0 : view.partitionCount(id);
            for (int index = 0; index < count; index++) {
                var partition = new TopicPartition(topic, index);
                if (!committed.containsKey(partition)) {
                    positions.add(new GroupProgress.Position(partition, -1));
                }
            }
        }
        return new GroupProgress(group.groupId(), group.memberCount(), positions);
    }

    private static @Nullable OffsetCommitValue fromLegacy(@Nullable LegacyOffsetCommitValue value) {
        return value == null
                ? null
                : new OffsetCommitValue()
                        .offset(value.offset())
                        .metadata(value.metadata())
                        .commitTimestamp(value.commitTimestamp());
    }
}
