package dev.odradek.groups.consumer;

import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.ConsumerGroupCurrentMemberAssignmentKey;
import dev.odradek.wire.coordinator.ConsumerGroupCurrentMemberAssignmentValue;
import dev.odradek.wire.coordinator.ConsumerGroupMemberMetadataKey;
import dev.odradek.wire.coordinator.ConsumerGroupMemberMetadataValue;
import dev.odradek.wire.coordinator.ConsumerGroupMetadataKey;
import dev.odradek.wire.coordinator.ConsumerGroupMetadataValue;
import dev.odradek.wire.coordinator.ConsumerGroupPartitionMetadataKey;
import dev.odradek.wire.coordinator.ConsumerGroupRegularExpressionKey;
import dev.odradek.wire.coordinator.ConsumerGroupRegularExpressionValue;
import dev.odradek.wire.coordinator.ConsumerGroupTargetAssignmentMemberKey;
import dev.odradek.wire.coordinator.ConsumerGroupTargetAssignmentMemberValue;
import dev.odradek.wire.coordinator.ConsumerGroupTargetAssignmentMetadataKey;
import dev.odradek.wire.coordinator.ConsumerGroupTargetAssignmentMetadataValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Converts between consumer groups and records of `__consumer_offsets`.
///
/// Source: Kafka 4.3.1 GroupCoordinatorRecordHelpers.
final class ConsumerRecords {
    private ConsumerRecords() {}

    // Group

    static CoordinatorRecord groupEpoch(String groupId, int epoch, long metadataHash) {
        return record(
                new ConsumerGroupMetadataKey().groupId(groupId),
                new ConsumerGroupMetadataValue().epoch(epoch).metadataHash(metadataHash));
    }

    static CoordinatorRecord assignmentEpoch(String groupId, int epoch, long atMs) {
        return record(
                new ConsumerGroupTargetAssignmentMetadataKey().groupId(groupId),
                new ConsumerGroupTargetAssignmentMetadataValue()
                        .assignmentEpoch(epoch)
                        .assignmentTimestamp(atMs));
    }

    static CoordinatorRecord partitionMetadataTombstone(String groupId) {
        return CoordinatorRecord.tombstone(
                new ConsumerGroupPartitionMetadataKey().groupId(groupId));
    }

    /// Returns the tombstones that delete the group, members first.
    static List<CoordinatorRecord> tombstones(ConsumerGroup group) {
        String groupId = group.groupId();
        var tombstones = new ArrayList<CoordinatorRecord>();
        for (ConsumerMember member : group.members()) {
            tombstones.addAll(memberTombstones(groupId, member.memberId()));
        }
        group.regexes().keySet().forEach(regex -> tombstones.add(regexTombstone(groupId, regex)));
        tombstones.add(
                CoordinatorRecord.tombstone(
                        new ConsumerGroupTargetAssignmentMetadataKey().groupId(groupId)));
        tombstones.add(partitionMetadataTombstone(groupId));
        tombstones.add(
                CoordinatorRecord.tombstone(new ConsumerGroupMetadataKey().groupId(groupId)));
        return tombstones;
    }

    // Members

    static CoordinatorRecord profile(String groupId, ConsumerMember member) {
        MemberProfile profile = member.profile();
        return record(
                new ConsumerGroupMemberMetadataKey().groupId(groupId).memberId(member.memberId()),
                new ConsumerGroupMemberMetadataValue()
                        .instanceId(profile.instanceId())
                        .rackId(profile.rackId())
                        .clientId(profile.clientId())
                        .clientHost(profile.clientHost())
                        .subscribedTopicNames(new ArrayList<>(new TreeSet<>(profile.topics())))
                        .subscribedTopicRegex(profile.regex())
                        .rebalanceTimeoutMs(profile.rebalanceTimeoutMs())
                        .serverAssignor(profile.serverAssignor())
                        .classicMemberMetadata(profile.classic()));
    }

    static MemberProfile profile(ConsumerGroupMemberMetadataValue value) {
        return new MemberProfile(
                value.instanceId(),
                value.rackId(),
                value.clientId(),
                value.clientHost(),
                value.rebalanceTimeoutMs(),
                new HashSet<>(value.subscribedTopicNames()),
                value.subscribedTopicRegex(),
                value.serverAssignor(),
                value.classicMemberMetadata());
    }

    static CoordinatorRecord current(String groupId, ConsumerMember member) {
        CurrentAssignment current = member.current();
        return record(
                new ConsumerGroupCurrentMemberAssignmentKey()
                        .groupId(groupId)
                        .memberId(member.memberId()),
                new ConsumerGroupCurrentMemberAssignmentValue()
                        .memberEpoch(current.epoch())
                        .previousMemberEpoch(current.previousEpoch())
                        .state(current.state().code())
                        .assignedPartitions(byTopic(current.assigned()))
                        .partitionsPendingRevocation(byTopic(current.revoking())));
    }

    static CurrentAssignment current(ConsumerGroupCurrentMemberAssignmentValue value) {
        return new CurrentAssignment(
                value.memberEpoch(),
                value.previousMemberEpoch(),
                MemberState.of(value.state()),
                epochs(value.assignedPartitions(), value.memberEpoch()),
                epochs(value.partitionsPendingRevocation(), value.memberEpoch()));
    }

    static List<CoordinatorRecord> memberTombstones(String groupId, String memberId) {
        return List.of(
                CoordinatorRecord.tombstone(
                        new ConsumerGroupCurrentMemberAssignmentKey()
                                .groupId(groupId)
                                .memberId(memberId)),
                CoordinatorRecord.tombstone(
                        new ConsumerGroupTargetAssignmentMemberKey()
                                .groupId(groupId)
                                .memberId(memberId)),
                CoordinatorRecord.tombstone(
                        new ConsumerGroupMemberMetadataKey().groupId(groupId).memberId(memberId)));
    }

    // Target assignments

    static CoordinatorRecord target(
            String groupId, String memberId, Map<Uuid, Set<Integer>> partitions) {
        var value = new ConsumerGroupTargetAssignmentMemberValue();
        new TreeMap<>(partitions)
                .forEach((topicId, ofTopic) ->
                        value.topicPartitions()
                                .add(
                                        new ConsumerGroupTargetAssignmentMemberValue
                                                        .TopicPartition()
                                                .topicId(topicId)
                                                .partitions(
                                                        new ArrayList<>(new TreeSet<>(ofTopic)))));
        return record(
                new ConsumerGroupTargetAssignmentMemberKey().groupId(groupId).memberId(memberId),
                value);
    }

    /// Returns the target assignment as a `HashMap` of `HashSet`s, because the assignors' results
    /// depend on their iteration order.
    static Map<Uuid, Set<Integer>> target(ConsumerGroupTargetAssignmentMemberValue value) {
        var target = new HashMap<Uuid, Set<Integer>>();
        value.topicPartitions()
                .forEach(topic -> target.put(topic.topicId(), new HashSet<>(topic.partitions())));
        return Collections.unmodifiableMap(target);
    }

    // Regular expressions

    static CoordinatorRecord regex(String groupId, String regex, ResolvedRegex resolved) {
        return record(
                regexKey(groupId, regex),
                new ConsumerGroupRegularExpressionValue()
                        .topics(new ArrayList<>(new TreeSet<>(resolved.topics())))
                        .version(resolved.version())
                        .timestamp(resolved.atMs()));
    }

    static ResolvedRegex regex(ConsumerGroupRegularExpressionValue value) {
        return new ResolvedRegex(new HashSet<>(value.topics()), value.version(), value.timestamp());
    }

    static CoordinatorRecord regexTombstone(String groupId, String regex) {
        return CoordinatorRecord.tombstone(regexKey(groupId, regex));
    }

    private static Message regexKey(String groupId, String regex) {
        return new ConsumerGroupRegularExpressionKey().groupId(groupId).regularExpression(regex);
    }

    private static CoordinatorRecord record(Message key, Message value) {
        return CoordinatorRecord.of(key, value, 0);
    }

    private static List<ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions> byTopic(
            Map<PartitionId, Integer> partitions) {
        var topics = new TreeMap<Uuid, ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions>();
        partitions.forEach((partition, epoch) -> {
            var topic =
                    topics.computeIfAbsent(
                            partition.topicId(),
                            id ->
                                    new ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions()
                                            .topicId(id)
                                            .assignmentEpochs(new ArrayList<>()));
            topic.partitions().add(partition.partition());
            List<Integer> epochs = topic.assignmentEpochs();
            if (epochs != null) {
                epochs.add(epoch);
            }
        });
        return new ArrayList<>(topics.values());
    }

    /// @param memberEpoch the fallback for assignment epochs, which Kafka before 4.3 did not write
    private static Map<PartitionId, Integer> epochs(
            List<ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions> topics,
            int memberEpoch) {
        var partitions = new HashMap<PartitionId, Integer>();
        for (var topic : topics) {
            List<Integer> epochs = topic.assignmentEpochs();
            boolean hasEpochs = epochs != null && epochs.size() == topic.partitions().size();
            for (int i = 0; i < topic.partitions().size(); i++) {
                partitions.put(
                        new PartitionId(topic.topicId(), topic.partitions().get(i)),
                        hasEpochs && epochs != null ? epochs.get(i) : Math.max(memberEpoch, 0));
            }
        }
        return partitions;
    }
}
