package dev.odradek.groups.streams;

import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.coordinator.StreamsGroupTopologyValue;
import dev.odradek.wire.message.StreamsGroupDescribeRequest;
import dev.odradek.wire.message.StreamsGroupDescribeResponse;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.Assignment;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.DescribedGroup;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.Endpoint;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.KeyValue;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.Member;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.Subtopology;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.TaskIds;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.TopicInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Handles StreamsGroupDescribe.
///
/// Source: Kafka 4.3.1 StreamsGroup.asDescribedGroup.
public final class StreamsGroupDescribe {
    private final GroupDirectory directory;

    StreamsGroupDescribe(GroupDirectory directory) {
        this.directory = directory;
    }

    public StreamsGroupDescribeResponse describe(StreamsGroupDescribeRequest request) {
        var response = new StreamsGroupDescribeResponse();
        request.groupIds().forEach(id -> response.groups().add(describe(id)));
        return response;
    }

    private DescribedGroup describe(String groupId) {
        var described = new DescribedGroup().groupId(groupId);
        Group known = directory.get(groupId);
        if (!(known instanceof StreamsGroup group)) {
            return described
                    .errorCode(ErrorCode.GROUP_ID_NOT_FOUND.code())
                    .errorMessage(
                            "Group "
                                    + groupId
                                    + (known == null ? " not found." : " is not a streams group."));
        }
        Topology topology = group.topology();
        described
                .groupState(group.stateName())
                .groupEpoch(group.epochs().group())
                .assignmentEpoch(group.epochs().assignment())
                .topology(topology == null ? null : describe(topology, group.configured()));
        for (StreamsMember member : group.members()) {
            described.members().add(describe(member, group.target(member.memberId())));
        }
        return described;
    }

    private static StreamsGroupDescribeResponse.Topology describe(
            Topology topology, @Nullable ConfiguredTopology configured) {
        Map<String, Integer> partitions =
                configured == null || !configured.isReady()
                        ? Map.of()
                        : configured.partitionCounts();
        var subtopologies = new ArrayList<Subtopology>();
        new TreeMap<>(topology.subtopologies())
                .forEach((id, each) ->
                        subtopologies.add(
                                new Subtopology()
                                        .subtopologyId(id)
                                        .sourceTopics(
                                                each.sourceTopics().stream().sorted().toList())
                                        .repartitionSinkTopics(
                                                each.repartitionSinkTopics().stream()
                                                        .sorted()
                                                        .toList())
                                        .repartitionSourceTopics(
                                                describe(
                                                        each.repartitionSourceTopics(), partitions))
                                        .stateChangelogTopics(
                                                describe(
                                                        each.stateChangelogTopics(), partitions))));
        return new StreamsGroupDescribeResponse.Topology()
                .epoch(topology.epoch())
                .subtopologies(subtopologies);
    }

    private static List<TopicInfo> describe(
            List<StreamsGroupTopologyValue.TopicInfo> topics, Map<String, Integer> partitions) {
        var byName = new TreeMap<String, TopicInfo>();
        for (var topic : topics) {
            var info =
                    new TopicInfo()
                            .name(topic.name())
                            .partitions(
                                    topic.partitions() == 0
                                            ? partitions.getOrDefault(topic.name(), 0)
                                            : topic.partitions())
                            .replicationFactor(topic.replicationFactor());
            topic.topicConfigs()
                    .forEach(config ->
                            info.topicConfigs()
                                    .add(new KeyValue().key(config.key()).value(config.value())));
            byName.put(topic.name(), info);
        }
        return new ArrayList<>(byName.values());
    }

    private static Member describe(StreamsMember member, @Nullable TaskSet target) {
        MemberProfile profile = member.profile();
        MemberProfile.Endpoint endpoint = profile.endpoint();
        AssignedTasks assigned = member.current().assigned();
        var described =
                new Member()
                        .memberId(member.memberId())
                        .memberEpoch(member.epoch())
                        .instanceId(profile.instanceId())
                        .rackId(profile.rackId())
                        .clientId(profile.clientId())
                        .clientHost(profile.clientHost())
                        .topologyEpoch(profile.topologyEpoch())
                        .processId(profile.processId())
                        .userEndpoint(
                                endpoint == null
                                        ? null
                                        : new Endpoint()
                                                .host(endpoint.host())
                                                .port(endpoint.port()))
                        .assignment(
                                assignment(
                                        assigned.active().keySet(),
                                        assigned.standby(),
                                        assigned.warmup()))
                        .targetAssignment(
                                target == null
                                        ? new Assignment()
                                        : assignment(
                                                target.active(),
                                                target.standby(),
                                                target.warmup()));
        new TreeMap<>(profile.clientTags())
                .forEach((key, value) ->
                        described.clientTags().add(new KeyValue().key(key).value(value)));
        return described;
    }

    private static Assignment assignment(
            Collection<TaskId> active, Collection<TaskId> standby, Collection<TaskId> warmup) {
        return new Assignment()
                .activeTasks(taskIds(active))
                .standbyTasks(taskIds(standby))
                .warmupTasks(taskIds(warmup));
    }

    private static List<TaskIds> taskIds(Collection<TaskId> tasks) {
        var all = new ArrayList<TaskIds>();
        StreamsRecords.bySubtopology(tasks)
                .forEach((id, partitions) ->
                        all.add(new TaskIds().subtopologyId(id).partitions(partitions)));
        return all;
    }
}
