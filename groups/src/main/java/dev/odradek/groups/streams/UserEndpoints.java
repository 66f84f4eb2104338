package dev.odradek.groups.streams;

import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.StreamsGroupTopologyValue.Subtopology;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse.Endpoint;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse.EndpointToPartitions;
import dev.odradek.wire.message.StreamsGroupHeartbeatResponse.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;

/// Maps each member's interactive query endpoint to the partitions whose state it hosts.
///
/// Source: Kafka 4.4.0 EndpointToPartitionsManager.
final class UserEndpoints {
    private UserEndpoints() {}

    /// @return one entry per member that has an endpoint
    static List<EndpointToPartitions> of(
            List<StreamsMember> members, Topology topology, TopicsView topics) {
        var endpoints = new ArrayList<EndpointToPartitions>();
        for (StreamsMember member : members) {
            StreamsMemberProfile.Endpoint endpoint = member.profile().endpoint();
            if (endpoint != null) {
                AssignedTasks tasks = member.current().assigned();
                var replicas = new HashSet<>(tasks.standby());
                replicas.addAll(tasks.warmup());
                endpoints.add(
                        new EndpointToPartitions()
                                .userEndpoint(
                                        new Endpoint().host(endpoint.host()).port(endpoint.port()))
                                .activePartitions(
                                        partitions(tasks.active().keySet(), topology, topics))
                                .standbyPartitions(partitions(replicas, topology, topics)));
            }
        }
        return endpoints;
    }

    private static List<TopicPartition> partitions(
            Collection<TaskId> tasks, Topology topology, TopicsView topics) {
        var all = new ArrayList<TopicPartition>();
        StreamsRecords.bySubtopology(tasks)
                .forEach((id, partitions) -> {
                    Subtopology subtopology = topology.subtopologies().get(id);
                    if (subtopology != null) {
                        for (String name : new HashSet<>(Topology.sources(subtopology))) {
                            Uuid topicId = topics.idOf(name);
                            int count = topicId.isZero() ? 0 : topics.partitionCount(topicId);
                            // A source topic may have fewer partitions than there are tasks,
                            // because the source topic with the most partitions sets the number of
                            // tasks.
                            List<Integer> existing =
                                    partitions.stream().filter(p -> p < count).toList();
                            if (!existing.isEmpty()) {
                                all.add(new TopicPartition().topic(name).partitions(existing));
                            }
                        }
                    }
                });
        return all;
    }
}
