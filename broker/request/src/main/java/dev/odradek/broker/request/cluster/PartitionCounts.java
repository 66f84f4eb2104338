package dev.odradek.broker.request.cluster;

import dev.odradek.broker.dispatch.LargeResponses;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.TopicImage;
import org.jspecify.annotations.Nullable;

/// Estimates the entries of a response that describes topics, at a cost that does not grow with the
/// cluster.
final class PartitionCounts {
    private PartitionCounts() {}

    /// Exact unless the topics alone make the response large.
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

    /// An unknown topic takes one entry.
    static int of(@Nullable TopicImage topic) {
        return topic == null ? 1 : Math.max(1, topic.partitions().size());
    }
}
