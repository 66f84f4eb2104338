package dev.odradek.broker.plugin.kafka;

import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;

/// Converts the cluster metadata to Kafka's classes. Source: Kafka 4.3.1 MetadataCache.toCluster.
final class Clusters {
    private Clusters() {}

    /// @param listener the listener whose broker endpoints are used
    static Cluster of(String clusterId, String listener, ClusterImage image) {
        Map<Integer, Node> nodes = new HashMap<>();
        for (BrokerRegistration broker : image.brokers().values()) {
            var endpoint = broker.endpoint(listener);
            if (!broker.fenced() && endpoint.isPresent()) {
                nodes.put(
                        broker.id(),
                        new Node(
                                broker.id(),
                                endpoint.get().host(),
                                endpoint.get().port(),
                                broker.rack()));
            }
        }
        List<PartitionInfo> partitions = new ArrayList<>();
        for (var topic : image.topics().byName().values()) {
            topic.partitions()
                    .forEach((number, partition) ->
                            partitions.add(
                                    new PartitionInfo(
                                            topic.name(),
                                            number,
                                            nodes.getOrDefault(partition.leader(), Node.noNode()),
                                            nodes(nodes, partition.replicas()),
                                            nodes(nodes, partition.isr()),
                                            partition.replicas().stream()
                                                    .filter(id -> !nodes.containsKey(id))
                                                    .map(id -> new Node(id, "", -1))
                                                    .toArray(Node[]::new))));
        }
        return new Cluster(clusterId, nodes.values(), partitions, Set.of(), Set.of());
    }

    private static Node[] nodes(Map<Integer, Node> known, List<Integer> ids) {
        return ids.stream()
                .map(id -> known.getOrDefault(id, new Node(id, "", -1)))
                .toArray(Node[]::new);
    }
}
