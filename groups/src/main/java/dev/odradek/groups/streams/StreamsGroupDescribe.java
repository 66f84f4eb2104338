package dev.odradek.groups.streams;

import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.streams.TopologyDescriptionStore.Failure;
import dev.odradek.groups.streams.TopologyDescriptionStore.Outcome;
import dev.odradek.groups.streams.TopologyDescriptionStore.Success;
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
import dev.odradek.wire.message.StreamsGroupDescribeResponse.TaskOffset;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.TopicInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Handles StreamsGroupDescribe.
///
/// Source: Kafka 4.4.0 StreamsGroup.asDescribedGroup.
public final class StreamsGroupDescribe {
    // The values of TopologyDescriptionStatus if the description is requested.
    private static final byte NOT_STORED = 1;
    private static final byte ERROR = 2;
    private static final byte AVAILABLE = 3;

    private final GroupDirectory directory;
    private final StreamsSettings settings;
    private final DescriptionCalls calls;

    StreamsGroupDescribe(
            GroupDirectory directory, StreamsSettings settings, DescriptionCalls calls) {
        this.directory = directory;
        this.settings = settings;
        this.calls = calls;
    }

    public void describe(
            StreamsGroupDescribeRequest request,
            ResponseFuture<StreamsGroupDescribeResponse> future,
            CoordinatorResult result) {
        var response = new StreamsGroupDescribeResponse();
        request.groupIds().forEach(id -> response.groups().add(describe(id)));
        if (!request.includeTopologyDescription()) {
            result.complete(future, response);
            return;
        }
        Map<String, Integer> epochs = storedDescriptions(request.groupIds());
        calls.read(
                epochs.keySet(),
                (descriptions, id, then) ->
                        descriptions.get(id, Objects.requireNonNull(epochs.get(id)), then),
                future,
                (outcomes, next) -> {
                    response.groups()
                            .forEach(group -> attach(outcomes.get(group.groupId()), group));
                    next.complete(future, response);
                    next.respondWithoutWaiting();
                },
                result);
    }

    /// Returns the topology epochs of the groups whose current topology has a stored description.
    private Map<String, Integer> storedDescriptions(List<String> groupIds) {
        var epochs = new LinkedHashMap<String, Integer>();
        for (String groupId : groupIds) {
            if (directory.get(groupId) instanceof StreamsGroup group
                    && group.mayHaveDescription()
                    && group.topology() instanceof Topology topology
                    && topology.epoch() == group.epochs().description().stored()) {
                epochs.put(groupId, topology.epoch());
            }
        }
        return epochs;
    }

    /// @param outcome null if the plug-in was not called for the group
    private static void attach(@Nullable Outcome outcome, DescribedGroup group) {
        if (outcome instanceof Success success && success.description() != null) {
            group.topologyDescription(success.description()).topologyDescriptionStatus(AVAILABLE);
        } else if (group.errorCode() == ErrorCode.NONE.code()) {
            group.topologyDescriptionStatus(outcome instanceof Failure ? ERROR : NOT_STORED);
        }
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
                .assignorName(settings.of(groupId).assignor().name())
                .topology(topology == null ? null : describe(topology, group.configured()));
        for (StreamsMember member : group.members()) {
            TaskOffsets offsets = group.taskOffsets(member.memberId());
            described
                    .members()
                    .add(
                            describe(member, group.target(member.memberId()))
                                    .taskOffsets(taskOffsets(offsets.offsets()))
                                    .taskEndOffsets(taskOffsets(offsets.endOffsets())));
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
        StreamsMemberProfile profile = member.profile();
        StreamsMemberProfile.Endpoint endpoint = profile.endpoint();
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

    private static List<TaskOffset> taskOffsets(Map<TaskId, Long> offsets) {
        var all = new ArrayList<TaskOffset>();
        offsets.forEach((task, offset) ->
                all.add(
                        new TaskOffset()
                                .subtopologyId(task.subtopologyId())
                                .partition(task.partition())
                                .offset(offset)));
        return all;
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
