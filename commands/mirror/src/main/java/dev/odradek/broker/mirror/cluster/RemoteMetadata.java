package dev.odradek.broker.mirror.cluster;

import static java.util.Objects.requireNonNullElse;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.MetadataResponse.MetadataResponsePartition;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The metadata of a cluster as one broker reported it, which may be stale.
public record RemoteMetadata(
        String clusterId,
        SortedMap<Integer, PeerAddress> brokers,
        SortedMap<String, Topic> topics) {
    static final RemoteMetadata UNKNOWN = new RemoteMetadata("", new TreeMap<>(), new TreeMap<>());

    /// @param id zero if the cluster has no topic IDs
    /// @param leaders by partition index
    /// @param replicas by partition index
    public record Topic(
            Uuid id, boolean isInternal, List<Leader> leaders, List<Replicas> replicas) {}

    /// The number of replicas of a partition, and of those in its ISR.
    public record Replicas(int assigned, int inSync) {}

    /// @param id -1 if the partition has no leader
    /// @param epoch -1 if unknown
    public record Leader(int id, int epoch) {}

    public static RemoteMetadata of(MetadataResponse response) {
        var view =
                new RemoteMetadata(
                        requireNonNullElse(response.clusterId(), ""),
                        new TreeMap<>(),
                        new TreeMap<>());
        for (var broker : response.brokers()) {
            view.brokers.put(broker.nodeId(), new PeerAddress(broker.host(), broker.port()));
        }
        for (var topic : response.topics()) {
            var partitions =
                    topic.partitions().stream()
                            .sorted(
                                    Comparator.comparingInt(
                                            MetadataResponsePartition::partitionIndex))
                            .toList();
            List<Leader> leaders =
                    partitions.stream()
                            .map(each -> new Leader(each.leaderId(), each.leaderEpoch()))
                            .toList();
            List<Replicas> replicas =
                    partitions.stream()
                            .map(each ->
                                    new Replicas(
                                            each.replicaNodes().size(), each.isrNodes().size()))
                            .toList();
            if (topic.name() != null && !leaders.isEmpty()) {
                view.topics.put(
                        topic.name(),
                        new Topic(topic.topicId(), topic.isInternal(), leaders, replicas));
            }
        }
        return view;
    }

    /// Returns 0 for an unknown topic.
    public int partitionCount(String name) {
        Topic topic = topics.get(name);
        return topic == null ? 0 : topic.leaders.size();
    }

    /// Returns an empty list for an unknown topic.
    public List<Replicas> replicas(String name) {
        Topic topic = topics.get(name);
        return topic == null ? List.of() : topic.replicas;
    }

    /// Returns the number of replicas of a topic's thinnest partition, or 0 for an unknown topic.
    public int fewestReplicas(String name) {
        return replicas(name).stream().mapToInt(Replicas::assigned).min().orElse(0);
    }

    public List<TopicPartition> partitions(Collection<String> names) {
        return names.stream()
                .flatMap(name ->
                        IntStream.range(0, partitionCount(name))
                                .mapToObj(index -> new TopicPartition(name, index)))
                .toList();
    }

    public Leader leader(TopicPartition partition) {
        Topic topic = topics.get(partition.topic());
        return topic == null || partition.partition() >= topic.leaders.size()
                ? new Leader(-1, -1)
                : topic.leaders.get(partition.partition());
    }

    public @Nullable PeerAddress leaderAddress(TopicPartition partition) {
        return brokers.get(leader(partition).id);
    }
}
