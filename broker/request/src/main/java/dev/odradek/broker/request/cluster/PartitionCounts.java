package dev.odradek.broker.request.cluster;

import dev.odradek.broker.dispatch.LargeResponses;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.TopicImage;
import org.jspecify.annotations.Nullable;

/// Estimates the number of entries in a response that describes topics, at a cost that does not
/// grow with the cluster.
final class PartitionCounts {
    private PartitionCounts() {}

    /// Returns the total partition count. If the number of topics alone makes the response large,
    /// the count is extrapolated from the first topics.
    static long ofAll(ClusterImage image) {
        long partitions = 0;
        int topics = 0;
        for (TopicImage topic : image.topics().byName().values()) {
            partitions += of(topic);
            if (++topics > LargeResponses.ENTRIES_ON_LOOP_MAX) {
                return partitions * image.topics().size() / topics;
            }
        }
        return partitions;
    }

    /// Returns the number of entries for a topic. An unknown topic takes one entry.
    static int of(@Nullable TopicImage topic) {
        return topic == null ? 1 : Math.max(1, topic.partitions().size());
    }
}
