package dev.odradek.broker.metadata.metrics;

import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import java.util.Collection;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Counts the cluster's brokers, topics and partitions. Partitions are counted on demand, at most
/// once per topics image.
///
/// Thread-safe.
final class ClusterStatistics {
    private final Supplier<ClusterImage> cluster;
    private volatile Partitions partitions = new Partitions(TopicsImage.EMPTY, 0, 0, 0);

    /// @param topics the image that was counted
    private record Partitions(TopicsImage topics, int all, int leaderless, int notPreferred) {}

    ClusterStatistics(Supplier<ClusterImage> cluster) {
        this.cluster = cluster;
    }

    int brokers(Predicate<BrokerRegistration> filter) {
        return (int) cluster.get().brokers().values().stream().filter(filter).count();
    }

    int topics() {
        return cluster.get().topics().size();
    }

    int partitions() {
        return counted().all();
    }

    int partitionsWithoutLeader() {
        return counted().leaderless();
    }

    /// The number of partitions whose leader is not the preferred replica, including those without
    /// a leader.
    int partitionsNotLedAsPreferred() {
        return counted().notPreferred();
    }

    @SuppressWarnings("ReferenceEquality") // Compares image identity on purpose.
    private Partitions counted() {
        TopicsImage topics = cluster.get().topics();
        Partitions known = partitions;
        if (known.topics() != topics) {
            known = count(topics);
            partitions = known;
        }
        return known;
    }

    private static Partitions count(TopicsImage topics) {
        int all = 0;
        int leaderless = 0;
        int notPreferred = 0;
        for (TopicImage topic : topics.byId().values()) {
            Collection<PartitionRegistration> partitions = topic.partitions().values();
            all += partitions.size();
            for (PartitionRegistration partition : partitions) {
                leaderless += partition.hasLeader() ? 0 : 1;
                notPreferred += partition.leader() == partition.preferredLeader() ? 0 : 1;
            }
        }
        return new Partitions(topics, all, leaderless, notPreferred);
    }
}
