package dev.odradek.broker.console.cluster;

import dev.odradek.broker.console.cluster.GroupBatches.Source;
import dev.odradek.broker.console.cluster.GroupListing.Item;
import dev.odradek.groups.consumer.EmbeddedProtocol;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.coordinator.ConsumerProtocolAssignment;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupDescribeRequest;
import dev.odradek.wire.message.ConsumerGroupDescribeResponse;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.DescribeGroupsResponse;
import dev.odradek.wire.message.ShareGroupDescribeRequest;
import dev.odradek.wire.message.ShareGroupDescribeResponse;
import dev.odradek.wire.message.StreamsGroupDescribeRequest;
import dev.odradek.wire.message.StreamsGroupDescribeResponse;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.TaskIds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Describes the members of a group and their assignments, in the same form for every group type.
public record GroupMembers(NodeRequests requests, ConsoleUser user) {
    /// The state of a group without members. Source: Kafka GroupState.
    private static final String EMPTY = "Empty";

    /// @param assignment may name partitions that do not exist, because in a classic group a client
    ///   chooses them
    /// @param json the member in the console's format
    public record Member(List<TopicPartition> assignment, JsonObject json) {}

    /// A coordinator's description of a group.
    private record Described(
            String groupId, short errorCode, @Nullable String errorMessage, List<Member> members) {

        static <M> Described of(
                String groupId,
                short errorCode,
                @Nullable String errorMessage,
                List<M> members,
                Function<M, Member> formatter) {
            return new Described(
                    groupId, errorCode, errorMessage, members.stream().map(formatter).toList());
        }
    }

    /// @throws ConsoleException if the coordinator returns an error or does not respond
    public List<Member> of(Item group) {
        Described found = describe(Source.of(group), List.of(group.id())).getFirst();
        CoordinatorErrors.check(found.errorCode(), found.errorMessage());
        return found.members();
    }

    /// Returns the number of members of each group that could be described.
    public Map<String, Integer> counts(List<Item> groups) {
        var counts = new HashMap<String, Integer>();
        var _ =
                GroupBatches.forEach(
                        groups,
                        batch -> {
                            Map<String, List<Member>> members = of(batch);
                            members.forEach((id, own) -> counts.put(id, own.size()));
                            return members.values().stream()
                                    .mapToInt(GroupMembers::entries)
                                    .max()
                                    .orElse(0);
                        });
        return counts;
    }

    private static int entries(List<Member> members) {
        return members.stream().mapToInt(member -> 1 + member.assignment().size()).sum();
    }

    /// Returns the members of one of the [GroupBatches], omitting groups that have an error.
    ///
    /// @throws ConsoleException if the coordinator does not respond
    Map<String, List<Member>> of(List<Item> batch) {
        var members = new HashMap<String, List<Member>>();
        var active = new ArrayList<String>();
        for (Item group : batch) {
            if (group.state().equals(EMPTY)) {
                members.put(group.id(), List.of());
            } else {
                active.add(group.id());
            }
        }
        if (!active.isEmpty()) {
            for (Described each : describe(Source.of(batch.getFirst()), active)) {
                if (each.errorCode() == ErrorCode.NONE.code()) {
                    members.put(each.groupId(), each.members());
                }
            }
        }
        return members;
    }

    private List<Described> describe(Source source, List<String> ids) {
        return switch (source.type()) {
            case "consumer" ->
                    requests
                            .callBroker(
                                    source.coordinator(),
                                    user,
                                    Apis.CONSUMER_GROUP_DESCRIBE,
                                    new ConsumerGroupDescribeRequest().groupIds(ids))
                            .groups()
                            .stream()
                            .map(group ->
                                    Described.of(
                                            group.groupId(),
                                            group.errorCode(),
                                            group.errorMessage(),
                                            group.members(),
                                            GroupMembers::consumer))
                            .toList();
            case "share" ->
                    requests
                            .callBroker(
                                    source.coordinator(),
                                    user,
                                    Apis.SHARE_GROUP_DESCRIBE,
                                    new ShareGroupDescribeRequest().groupIds(ids))
                            .groups()
                            .stream()
                            .map(group ->
                                    Described.of(
                                            group.groupId(),
                                            group.errorCode(),
                                            group.errorMessage(),
                                            group.members(),
                                            GroupMembers::share))
                            .toList();
            case "streams" ->
                    requests
                            .callBroker(
                                    source.coordinator(),
                                    user,
                                    Apis.STREAMS_GROUP_DESCRIBE,
                                    new StreamsGroupDescribeRequest().groupIds(ids))
                            .groups()
                            .stream()
                            .map(group ->
                                    Described.of(
                                            group.groupId(),
                                            group.errorCode(),
                                            group.errorMessage(),
                                            group.members(),
                                            member -> streams(group.topology(), member)))
                            .toList();
            default ->
                    requests
                            .callBroker(
                                    source.coordinator(),
                                    user,
                                    Apis.DESCRIBE_GROUPS,
                                    new DescribeGroupsRequest().groups(ids))
                            .groups()
                            .stream()
                            .map(group ->
                                    Described.of(
                                            group.groupId(),
                                            group.errorCode(),
                                            group.errorMessage(),
                                            group.members(),
                                            member -> classic(group.protocolType(), member)))
                            .toList();
        };
    }

    private static Member classic(
            String protocolType, DescribeGroupsResponse.DescribedGroupMember member) {
        var assignment =
                protocolType.equals("consumer")
                        ? EmbeddedProtocol.assignment(member.memberAssignment())
                        : null;
        return member(
                member.memberId(),
                member.groupInstanceId(),
                member.clientId(),
                member.clientHost(),
                assignment == null
                        ? Map.of()
                        : partitions(
                                assignment.assignedPartitions(),
                                ConsumerProtocolAssignment.TopicPartition::topic,
                                ConsumerProtocolAssignment.TopicPartition::partitions));
    }

    private static Member consumer(ConsumerGroupDescribeResponse.Member member) {
        return member(
                member.memberId(),
                member.instanceId(),
                member.clientId(),
                member.clientHost(),
                partitions(
                        member.assignment().topicPartitions(),
                        ConsumerGroupDescribeResponse.TopicPartitions::topicName,
                        ConsumerGroupDescribeResponse.TopicPartitions::partitions));
    }

    private static Member share(ShareGroupDescribeResponse.Member member) {
        return member(
                member.memberId(),
                null,
                member.clientId(),
                member.clientHost(),
                partitions(
                        member.assignment().topicPartitions(),
                        ShareGroupDescribeResponse.TopicPartitions::topicName,
                        ShareGroupDescribeResponse.TopicPartitions::partitions));
    }

    /// Describes a member of a streams group. Its assignment lists the partitions that its active
    /// tasks read.
    private static Member streams(
            StreamsGroupDescribeResponse.@Nullable Topology topology,
            StreamsGroupDescribeResponse.Member member) {
        var tasks = member.assignment();
        var read = new ArrayList<Map.Entry<String, List<Integer>>>();
        for (TaskIds active : tasks.activeTasks()) {
            sources(topology, active.subtopologyId())
                    .forEach(topic -> read.add(Map.entry(topic, active.partitions())));
        }
        JsonObject byRole =
                new JsonObject()
                        .with("active", names(tasks.activeTasks()))
                        .with("standby", names(tasks.standbyTasks()))
                        .with("warm-up", names(tasks.warmupTasks()));
        Member described =
                member(
                        member.memberId(),
                        member.instanceId(),
                        member.clientId(),
                        member.clientHost(),
                        partitions(read, Map.Entry::getKey, Map.Entry::getValue));
        described.json().put("tasks", byRole);
        return described;
    }

    /// Returns the topics that a subtopology reads; empty until the topics of the topology exist.
    private static List<String> sources(
            StreamsGroupDescribeResponse.@Nullable Topology topology, String subtopologyId) {
        var subtopologies = topology == null ? null : topology.subtopologies();
        var topics = new ArrayList<String>();
        if (subtopologies != null) {
            for (var each : subtopologies) {
                if (each.subtopologyId().equals(subtopologyId)) {
                    topics.addAll(each.sourceTopics());
                    each.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
                }
            }
        }
        return topics;
    }

    /// Formats task IDs as Kafka Streams logs them: `1_0` is partition 0 of subtopology 1.
    private static List<String> names(List<TaskIds> tasks) {
        return tasks.stream()
                .sorted(Comparator.comparing(TaskIds::subtopologyId))
                .flatMap(each ->
                        each.partitions().stream()
                                .sorted()
                                .map(partition -> each.subtopologyId() + "_" + partition))
                .toList();
    }

    /// Collects an assignment, sorted by topic name.
    private static <P> Map<String, List<Integer>> partitions(
            List<P> parts, Function<P, String> name, Function<P, List<Integer>> numbers) {
        var byTopic = new TreeMap<String, List<Integer>>();
        for (P part : parts) {
            byTopic.computeIfAbsent(name.apply(part), _ -> new ArrayList<>())
                    .addAll(numbers.apply(part));
        }
        byTopic.values().forEach(Collections::sort);
        return byTopic;
    }

    private static Member member(
            String id,
            @Nullable String instanceId,
            String clientId,
            String host,
            Map<String, List<Integer>> assignment) {
        var topics = new ArrayList<JsonObject>();
        var assigned = new ArrayList<TopicPartition>();
        assignment.forEach((topic, partitions) -> {
            topics.add(new JsonObject().with("topic", topic).with("partitions", partitions));
            partitions.forEach(index -> assigned.add(new TopicPartition(topic, index)));
        });
        JsonObject json =
                new JsonObject()
                        .with("id", id)
                        .with("instanceId", instanceId)
                        .with("clientId", clientId)
                        // Kafka formats addresses as InetAddress.toString does, with a leading
                        // slash.
                        .with("host", host.startsWith("/") ? host.substring(1) : host)
                        .with("assignment", topics);
        return new Member(assigned, json);
    }
}
