package dev.odradek.groups.streams;

import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.coordinator.StreamsGroupCurrentMemberAssignmentKey;
import dev.odradek.wire.coordinator.StreamsGroupCurrentMemberAssignmentValue;
import dev.odradek.wire.coordinator.StreamsGroupMemberMetadataKey;
import dev.odradek.wire.coordinator.StreamsGroupMemberMetadataValue;
import dev.odradek.wire.coordinator.StreamsGroupMetadataKey;
import dev.odradek.wire.coordinator.StreamsGroupMetadataValue;
import dev.odradek.wire.coordinator.StreamsGroupTargetAssignmentMemberKey;
import dev.odradek.wire.coordinator.StreamsGroupTargetAssignmentMemberValue;
import dev.odradek.wire.coordinator.StreamsGroupTargetAssignmentMetadataKey;
import dev.odradek.wire.coordinator.StreamsGroupTargetAssignmentMetadataValue;
import dev.odradek.wire.coordinator.StreamsGroupTopologyKey;
import dev.odradek.wire.coordinator.StreamsGroupTopologyValue;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// Converts between streams groups and records of `__consumer_offsets`.
///
/// Source: Kafka 4.4.0 StreamsCoordinatorRecordHelpers.
final class StreamsRecords {
    private StreamsRecords() {}

    // Group

    static CoordinatorRecord group(String groupId, StreamsGroup.Epochs epochs) {
        var value =
                new StreamsGroupMetadataValue()
                        .epoch(epochs.group())
                        .metadataHash(epochs.metadataHash())
                        .validatedTopologyEpoch(epochs.validatedTopology())
                        .storedDescriptionTopologyEpoch(epochs.description().stored())
                        .failedDescriptionTopologyEpoch(epochs.description().failed());
        var configs = new ArrayList<StreamsGroupMetadataValue.LastAssignmentConfig>();
        new TreeMap<>(epochs.assignmentConfigs())
                .forEach((key, text) ->
                        configs.add(
                                new StreamsGroupMetadataValue.LastAssignmentConfig()
                                        .key(key)
                                        .value(text)));
        return record(
                new StreamsGroupMetadataKey().groupId(groupId),
                value.lastAssignmentConfigs(configs));
    }

    static Map<String, String> assignmentConfigs(StreamsGroupMetadataValue value) {
        var configs = new HashMap<String, String>();
        List<StreamsGroupMetadataValue.LastAssignmentConfig> last = value.lastAssignmentConfigs();
        if (last != null) {
            last.forEach(config -> configs.put(config.key(), config.value()));
        }
        return configs;
    }

    static CoordinatorRecord topology(String groupId, StreamsGroupTopologyValue topology) {
        return record(new StreamsGroupTopologyKey().groupId(groupId), topology);
    }

    static StreamsGroupTopologyValue topology(StreamsGroupHeartbeatRequest.Topology sent) {
        var value = new StreamsGroupTopologyValue().epoch(sent.epoch());
        for (var subtopology : sent.subtopologies()) {
            var groups = new ArrayList<StreamsGroupTopologyValue.CopartitionGroup>();
            for (var group : subtopology.copartitionGroups()) {
                groups.add(
                        new StreamsGroupTopologyValue.CopartitionGroup()
                                .sourceTopics(group.sourceTopics())
                                .sourceTopicRegex(group.sourceTopicRegex())
                                .repartitionSourceTopics(group.repartitionSourceTopics()));
            }
            value.subtopologies()
                    .add(
                            new StreamsGroupTopologyValue.Subtopology()
                                    .subtopologyId(subtopology.subtopologyId())
                                    .sourceTopics(subtopology.sourceTopics())
                                    .sourceTopicRegex(subtopology.sourceTopicRegex())
                                    .repartitionSinkTopics(subtopology.repartitionSinkTopics())
                                    .repartitionSourceTopics(
                                            topics(subtopology.repartitionSourceTopics()))
                                    .stateChangelogTopics(
                                            topics(subtopology.stateChangelogTopics()))
                                    .copartitionGroups(groups));
        }
        return value;
    }

    private static List<StreamsGroupTopologyValue.TopicInfo> topics(
            List<StreamsGroupHeartbeatRequest.TopicInfo> sent) {
        var topics = new ArrayList<StreamsGroupTopologyValue.TopicInfo>();
        for (var topic : sent) {
            var value =
                    new StreamsGroupTopologyValue.TopicInfo()
                            .name(topic.name())
                            .partitions(topic.partitions())
                            .replicationFactor(topic.replicationFactor());
            for (var config : topic.topicConfigs()) {
                value.topicConfigs()
                        .add(
                                new StreamsGroupTopologyValue.TopicConfig()
                                        .key(config.key())
                                        .value(config.value()));
            }
            topics.add(value);
        }
        return topics;
    }

    static CoordinatorRecord assignmentEpoch(String groupId, int epoch, long atMs) {
        return record(
                new StreamsGroupTargetAssignmentMetadataKey().groupId(groupId),
                new StreamsGroupTargetAssignmentMetadataValue()
                        .assignmentEpoch(epoch)
                        .assignmentTimestamp(atMs));
    }

    /// Returns the tombstones that delete the group, members first.
    static List<CoordinatorRecord> tombstones(StreamsGroup group) {
        String groupId = group.groupId();
        var tombstones = new ArrayList<CoordinatorRecord>();
        for (StreamsMember member : group.members()) {
            tombstones.addAll(memberTombstones(groupId, member.memberId()));
        }
        for (Message key :
                List.of(
                        new StreamsGroupTargetAssignmentMetadataKey().groupId(groupId),
                        new StreamsGroupMetadataKey().groupId(groupId),
                        new StreamsGroupTopologyKey().groupId(groupId))) {
            tombstones.add(CoordinatorRecord.tombstone(key));
        }
        return tombstones;
    }

    // Members

    static CoordinatorRecord profile(String groupId, StreamsMember member) {
        StreamsMemberProfile profile = member.profile();
        var value =
                new StreamsGroupMemberMetadataValue()
                        .instanceId(profile.instanceId())
                        .rackId(profile.rackId())
                        .clientId(profile.clientId())
                        .clientHost(profile.clientHost())
                        .rebalanceTimeoutMs(profile.rebalanceTimeoutMs())
                        .topologyEpoch(profile.topologyEpoch())
                        .processId(profile.processId());
        StreamsMemberProfile.Endpoint endpoint = profile.endpoint();
        if (endpoint != null) {
            value.userEndpoint(
                    new StreamsGroupMemberMetadataValue.Endpoint()
                            .host(endpoint.host())
                            .port(endpoint.port()));
        }
        new TreeMap<>(profile.clientTags())
                .forEach((key, text) ->
                        value.clientTags()
                                .add(
                                        new StreamsGroupMemberMetadataValue.KeyValue()
                                                .key(key)
                                                .value(text)));
        return record(
                new StreamsGroupMemberMetadataKey().groupId(groupId).memberId(member.memberId()),
                value);
    }

    static StreamsMemberProfile profile(StreamsGroupMemberMetadataValue value) {
        StreamsGroupMemberMetadataValue.Endpoint endpoint = value.userEndpoint();
        var tags = new HashMap<String, String>();
        value.clientTags().forEach(tag -> tags.put(tag.key(), tag.value()));
        return new StreamsMemberProfile(
                value.instanceId(),
                value.rackId(),
                value.clientId(),
                value.clientHost(),
                value.rebalanceTimeoutMs(),
                value.topologyEpoch(),
                value.processId(),
                endpoint == null
                        ? null
                        : new StreamsMemberProfile.Endpoint(endpoint.host(), endpoint.port()),
                tags);
    }

    static CoordinatorRecord current(String groupId, StreamsMember member) {
        CurrentTasks current = member.current();
        AssignedTasks assigned = current.assigned();
        AssignedTasks revoking = current.revoking();
        return record(
                new StreamsGroupCurrentMemberAssignmentKey()
                        .groupId(groupId)
                        .memberId(member.memberId()),
                new StreamsGroupCurrentMemberAssignmentValue()
                        .memberEpoch(current.epoch())
                        .previousMemberEpoch(current.previousEpoch())
                        .state(current.state().code())
                        .activeTasks(withEpochs(assigned.active()))
                        .standbyTasks(withoutEpochs(assigned.standby()))
                        .warmupTasks(withoutEpochs(assigned.warmup()))
                        .activeTasksPendingRevocation(withEpochs(revoking.active()))
                        .standbyTasksPendingRevocation(withoutEpochs(revoking.standby()))
                        .warmupTasksPendingRevocation(withoutEpochs(revoking.warmup())));
    }

    static CurrentTasks current(StreamsGroupCurrentMemberAssignmentValue value) {
        int epoch = value.memberEpoch();
        return new CurrentTasks(
                epoch,
                value.previousMemberEpoch(),
                StreamsMemberState.of(value.state()),
                new AssignedTasks(
                        epochs(value.activeTasks(), epoch),
                        epochs(value.standbyTasks(), epoch).keySet(),
                        epochs(value.warmupTasks(), epoch).keySet()),
                new AssignedTasks(
                        epochs(value.activeTasksPendingRevocation(), epoch),
                        epochs(value.standbyTasksPendingRevocation(), epoch).keySet(),
                        epochs(value.warmupTasksPendingRevocation(), epoch).keySet()));
    }

    static List<CoordinatorRecord> memberTombstones(String groupId, String memberId) {
        return List.of(
                CoordinatorRecord.tombstone(
                        new StreamsGroupCurrentMemberAssignmentKey()
                                .groupId(groupId)
                                .memberId(memberId)),
                CoordinatorRecord.tombstone(
                        new StreamsGroupTargetAssignmentMemberKey()
                                .groupId(groupId)
                                .memberId(memberId)),
                CoordinatorRecord.tombstone(
                        new StreamsGroupMemberMetadataKey().groupId(groupId).memberId(memberId)));
    }

    /// Returns the records with which a static member takes the place of its predecessor.
    static List<CoordinatorRecord> replacement(
            StreamsGroup group, String previousId, StreamsMember successor) {
        String groupId = group.groupId();
        TaskSet target = Objects.requireNonNullElse(group.target(previousId), TaskSet.NONE);
        var records = new ArrayList<>(memberTombstones(groupId, previousId));
        records.add(profile(groupId, successor));
        records.add(target(groupId, successor.memberId(), target));
        records.add(current(groupId, successor));
        return records;
    }

    // Target assignments

    static CoordinatorRecord target(String groupId, String memberId, TaskSet tasks) {
        return record(
                new StreamsGroupTargetAssignmentMemberKey().groupId(groupId).memberId(memberId),
                new StreamsGroupTargetAssignmentMemberValue()
                        .activeTasks(target(tasks.active()))
                        .standbyTasks(target(tasks.standby()))
                        .warmupTasks(target(tasks.warmup())));
    }

    private static List<StreamsGroupTargetAssignmentMemberValue.TaskIds> target(Set<TaskId> tasks) {
        var all = new ArrayList<StreamsGroupTargetAssignmentMemberValue.TaskIds>();
        bySubtopology(tasks)
                .forEach((id, partitions) ->
                        all.add(
                                new StreamsGroupTargetAssignmentMemberValue.TaskIds()
                                        .subtopologyId(id)
                                        .partitions(partitions)));
        return all;
    }

    static TaskSet target(StreamsGroupTargetAssignmentMemberValue value) {
        return new TaskSet(
                tasks(value.activeTasks()),
                tasks(value.standbyTasks()),
                tasks(value.warmupTasks()));
    }

    private static Set<TaskId> tasks(List<StreamsGroupTargetAssignmentMemberValue.TaskIds> all) {
        var tasks = new HashSet<TaskId>();
        all.forEach(each ->
                each.partitions().forEach(p -> tasks.add(new TaskId(each.subtopologyId(), p))));
        return tasks;
    }

    // Tasks

    /// Groups the tasks' partitions by subtopology, both in sorted order.
    static Map<String, List<Integer>> bySubtopology(Collection<TaskId> tasks) {
        var all = new TreeMap<String, List<Integer>>();
        tasks.stream()
                .sorted()
                .forEach(task ->
                        all.computeIfAbsent(task.subtopologyId(), _ -> new ArrayList<>())
                                .add(task.partition()));
        return all;
    }

    private static List<StreamsGroupCurrentMemberAssignmentValue.TaskIds> withoutEpochs(
            Set<TaskId> tasks) {
        var all = new ArrayList<StreamsGroupCurrentMemberAssignmentValue.TaskIds>();
        bySubtopology(tasks)
                .forEach((id, partitions) ->
                        all.add(
                                new StreamsGroupCurrentMemberAssignmentValue.TaskIds()
                                        .subtopologyId(id)
                                        .partitions(partitions)));
        return all;
    }

    private static List<StreamsGroupCurrentMemberAssignmentValue.TaskIds> withEpochs(
            Map<TaskId, Integer> tasks) {
        List<StreamsGroupCurrentMemberAssignmentValue.TaskIds> all = withoutEpochs(tasks.keySet());
        for (var each : all) {
            each.assignmentEpochs(
                    each.partitions().stream()
                            .map(p -> tasks.get(new TaskId(each.subtopologyId(), p)))
                            .toList());
        }
        return all;
    }

    /// @param memberEpoch the fallback for assignment epochs, which Kafka before 4.3 did not write
    private static Map<TaskId, Integer> epochs(
            List<StreamsGroupCurrentMemberAssignmentValue.TaskIds> all, int memberEpoch) {
        var tasks = new HashMap<TaskId, Integer>();
        for (var each : all) {
            List<Integer> partitions = each.partitions();
            List<Integer> epochs = each.assignmentEpochs();
            boolean hasEpochs = epochs != null && epochs.size() == partitions.size();
            for (int i = 0; i < partitions.size(); i++) {
                tasks.put(
                        new TaskId(each.subtopologyId(), partitions.get(i)),
                        hasEpochs && epochs != null ? epochs.get(i) : memberEpoch);
            }
        }
        return tasks;
    }

    private static CoordinatorRecord record(Message key, Message value) {
        return CoordinatorRecord.of(key, value, 0);
    }
}
