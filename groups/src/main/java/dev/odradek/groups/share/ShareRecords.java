package dev.odradek.groups.share;

import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.ShareGroupCurrentMemberAssignmentKey;
import dev.odradek.wire.coordinator.ShareGroupCurrentMemberAssignmentValue;
import dev.odradek.wire.coordinator.ShareGroupMemberMetadataKey;
import dev.odradek.wire.coordinator.ShareGroupMemberMetadataValue;
import dev.odradek.wire.coordinator.ShareGroupMetadataKey;
import dev.odradek.wire.coordinator.ShareGroupMetadataValue;
import dev.odradek.wire.coordinator.ShareGroupStatePartitionMetadataKey;
import dev.odradek.wire.coordinator.ShareGroupStatePartitionMetadataValue;
import dev.odradek.wire.coordinator.ShareGroupStatePartitionMetadataValue.TopicInfo;
import dev.odradek.wire.coordinator.ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo;
import dev.odradek.wire.coordinator.ShareGroupTargetAssignmentMemberKey;
import dev.odradek.wire.coordinator.ShareGroupTargetAssignmentMemberValue;
import dev.odradek.wire.coordinator.ShareGroupTargetAssignmentMetadataKey;
import dev.odradek.wire.coordinator.ShareGroupTargetAssignmentMetadataValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;

/// Converts between share groups and records of `__consumer_offsets`.
///
/// Source: Kafka 4.3.1 GroupCoordinatorRecordHelpers.
final class ShareRecords {
    /// The member state code for "stable". Share group members are always stable because they move
    /// to their target assignment in one step.
    private static final byte STABLE = 0;

    private ShareRecords() {}

    // Group

    static CoordinatorRecord groupEpoch(String groupId, int epoch, long metadataHash) {
        return record(
                new ShareGroupMetadataKey().groupId(groupId),
                new ShareGroupMetadataValue().epoch(epoch).metadataHash(metadataHash));
    }

    static CoordinatorRecord assignmentEpoch(String groupId, int epoch, long atMs) {
        return record(
                new ShareGroupTargetAssignmentMetadataKey().groupId(groupId),
                new ShareGroupTargetAssignmentMetadataValue()
                        .assignmentEpoch(epoch)
                        .assignmentTimestamp(atMs));
    }

    /// Returns the tombstones that delete the group, members first.
    static List<CoordinatorRecord> tombstones(ShareGroup group) {
        String groupId = group.groupId();
        var keys = new ArrayList<Message>();
        for (ShareMember member : group.members()) {
            keys.addAll(keys(groupId, member.memberId()));
        }
        keys.add(new ShareGroupTargetAssignmentMetadataKey().groupId(groupId));
        keys.add(new ShareGroupStatePartitionMetadataKey().groupId(groupId));
        keys.add(new ShareGroupMetadataKey().groupId(groupId));
        return keys.stream().map(CoordinatorRecord::tombstone).toList();
    }

    // Members

    static CoordinatorRecord profile(String groupId, ShareMember member) {
        ShareMember.Profile profile = member.profile();
        return record(
                new ShareGroupMemberMetadataKey().groupId(groupId).memberId(member.memberId()),
                new ShareGroupMemberMetadataValue()
                        .rackId(profile.rackId())
                        .clientId(profile.clientId())
                        .clientHost(profile.clientHost())
                        .subscribedTopicNames(new ArrayList<>(new TreeSet<>(profile.topics()))));
    }

    static ShareMember.Profile profile(ShareGroupMemberMetadataValue value) {
        return new ShareMember.Profile(
                value.rackId(),
                value.clientId(),
                value.clientHost(),
                new HashSet<>(value.subscribedTopicNames()));
    }

    static CoordinatorRecord current(String groupId, ShareMember member) {
        return record(
                new ShareGroupCurrentMemberAssignmentKey()
                        .groupId(groupId)
                        .memberId(member.memberId()),
                new ShareGroupCurrentMemberAssignmentValue()
                        .memberEpoch(member.epoch())
                        .previousMemberEpoch(member.previousEpoch())
                        .state(STABLE)
                        .assignedPartitions(
                                byTopic(
                                        member.assigned(),
                                        (id, partitions) ->
                                                new ShareGroupCurrentMemberAssignmentValue
                                                                .TopicPartitions()
                                                        .topicId(id)
                                                        .partitions(partitions))));
    }

    static ShareMember current(ShareMember member, ShareGroupCurrentMemberAssignmentValue value) {
        var assigned = new HashMap<Uuid, Set<Integer>>();
        value.assignedPartitions()
                .forEach(topic -> assigned.put(topic.topicId(), new HashSet<>(topic.partitions())));
        return member.with(value.memberEpoch(), value.previousMemberEpoch(), assigned);
    }

    static List<CoordinatorRecord> memberTombstones(String groupId, String memberId) {
        return keys(groupId, memberId).stream().map(CoordinatorRecord::tombstone).toList();
    }

    private static List<Message> keys(String groupId, String memberId) {
        return List.of(
                new ShareGroupCurrentMemberAssignmentKey().groupId(groupId).memberId(memberId),
                new ShareGroupTargetAssignmentMemberKey().groupId(groupId).memberId(memberId),
                new ShareGroupMemberMetadataKey().groupId(groupId).memberId(memberId));
    }

    // Target assignments

    static CoordinatorRecord target(
            String groupId, String memberId, Map<Uuid, Set<Integer>> partitions) {
        return record(
                new ShareGroupTargetAssignmentMemberKey().groupId(groupId).memberId(memberId),
                new ShareGroupTargetAssignmentMemberValue()
                        .topicPartitions(
                                byTopic(
                                        partitions,
                                        (id, ofTopic) ->
                                                new ShareGroupTargetAssignmentMemberValue
                                                                .TopicPartition()
                                                        .topicId(id)
                                                        .partitions(ofTopic))));
    }

    static Map<Uuid, Set<Integer>> target(ShareGroupTargetAssignmentMemberValue value) {
        var target = new HashMap<Uuid, Set<Integer>>();
        value.topicPartitions()
                .forEach(topic -> target.put(topic.topicId(), new HashSet<>(topic.partitions())));
        return target;
    }

    // Partitions with share state

    static CoordinatorRecord state(String groupId, StatePartitions state) {
        var deleting = new ArrayList<TopicInfo>();
        new TreeMap<>(state.deleting())
                .forEach((id, name) -> deleting.add(new TopicInfo().topicId(id).topicName(name)));
        return record(
                new ShareGroupStatePartitionMetadataKey().groupId(groupId),
                new ShareGroupStatePartitionMetadataValue()
                        .initializingTopics(topics(state.initializing()))
                        .initializedTopics(topics(state.initialized()))
                        .deletingTopics(deleting));
    }

    static StatePartitions state(ShareGroupStatePartitionMetadataValue value, long nowMs) {
        var deleting = new HashMap<Uuid, String>();
        value.deletingTopics().forEach(topic -> deleting.put(topic.topicId(), topic.topicName()));
        return new StatePartitions(
                topics(value.initializingTopics()),
                topics(value.initializedTopics()),
                deleting,
                nowMs);
    }

    private static List<TopicPartitionsInfo> topics(Map<Uuid, StatePartitions.Topic> topics) {
        var infos = new ArrayList<TopicPartitionsInfo>();
        new TreeMap<>(topics)
                .forEach((id, topic) ->
                        infos.add(
                                new TopicPartitionsInfo()
                                        .topicId(id)
                                        .topicName(topic.name())
                                        .partitions(
                                                new ArrayList<>(
                                                        new TreeSet<>(topic.partitions())))));
        return infos;
    }

    private static Map<Uuid, StatePartitions.Topic> topics(List<TopicPartitionsInfo> infos) {
        var topics = new HashMap<Uuid, StatePartitions.Topic>();
        for (TopicPartitionsInfo info : infos) {
            topics.put(
                    info.topicId(),
                    new StatePartitions.Topic(info.topicName(), new HashSet<>(info.partitions())));
        }
        return topics;
    }

    private static CoordinatorRecord record(Message key, Message value) {
        return CoordinatorRecord.of(key, value, 0);
    }

    /// Converts each topic and its partitions to a list element with `topic`. Topics and partitions
    /// are in sorted order.
    static <T> List<T> byTopic(
            Map<Uuid, Set<Integer>> partitions, BiFunction<Uuid, List<Integer>, T> topic) {
        var topics = new ArrayList<T>();
        new TreeMap<>(partitions)
                .forEach((id, ofTopic) ->
                        topics.add(topic.apply(id, new ArrayList<>(new TreeSet<>(ofTopic)))));
        return topics;
    }
}
