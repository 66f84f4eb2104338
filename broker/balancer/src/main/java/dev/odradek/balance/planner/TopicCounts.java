package dev.odradek.balance.planner;

import org.jspecify.annotations.Nullable;

/// Counts the projected replicas of each topic by broker.
final class TopicCounts {
    /// Smaller topics are counted on each call, so that memory does not grow with topics times
    /// brokers.
    private static final int MIN_CACHED_REPLICAS = 64;

    private final Projection cluster;
    private final int[] @Nullable [] cached;

    TopicCounts(Projection cluster) {
        this.cluster = cluster;
        cached = new int[cluster.partitions.topicCount()][];
    }

    /// Returns the number of the topic's replicas on all brokers.
    int total(int topic) {
        return start(topic + 1) - start(topic);
    }

    int on(int topic, ProjectedBroker broker) {
        if (total(topic) < MIN_CACHED_REPLICAS) {
            int count = 0;
            for (int position = start(topic); position < start(topic + 1); position++) {
                count += cluster.brokerAt(position).id == broker.id ? 1 : 0;
            }
            return count;
        }
        return byBroker(topic)[broker.index];
    }

    /// Returns the topic's replica counts, indexed like [Projection#brokers]. The caller must not
    /// modify them, or keep them across a move.
    int[] byBroker(int topic) {
        int[] counts = cached[topic];
        if (counts == null) {
            counts = new int[cluster.brokers.size()];
            for (int position = start(topic); position < start(topic + 1); position++) {
                counts[cluster.brokerAt(position).index]++;
            }
            cached[topic] = total(topic) < MIN_CACHED_REPLICAS ? null : counts;
        }
        return counts;
    }

    /// Returns the most replicas that one of `brokers` brokers has if the topic is well spread.
    int limit(int topic, int brokers) {
        return Math.max(2, (int) Math.ceil((1 + Share.START) * total(topic) / brokers));
    }

    void moved(int topic, ProjectedBroker source, ProjectedBroker target) {
        int[] counts = cached[topic];
        if (counts != null) {
            counts[source.index]--;
            counts[target.index]++;
        }
    }

    private int start(int topic) {
        return cluster.start(cluster.partitions.firstOf(topic));
    }
}
