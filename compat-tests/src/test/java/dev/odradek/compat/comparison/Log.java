package dev.odradek.compat.comparison;

import java.util.List;
import java.util.Map;

/// A partition of a seed, with what Kafka has reported about its content.
final class Log {
    private final String topic;
    private final int partition;
    private final boolean isReplicated;
    private final Configs configs;
    private long startOffset;
    private long endOffset;
    private List<FetchedBatch> batches = List.of();
    private List<Long> segments = List.of();
    private boolean hasSameLayout = true;
    private boolean hasTransactions;

    Log(String topic, int partition, boolean isReplicated, Configs configs) {
        this.topic = topic;
        this.partition = partition;
        this.isReplicated = isReplicated;
        this.configs = configs;
    }

    String topic() {
        return topic;
    }

    int partition() {
        return partition;
    }

    /// Whether the follower has a replica.
    boolean isReplicated() {
        return isReplicated;
    }

    /// Returns the settings of the topic.
    Configs configs() {
        return configs;
    }

    boolean hasAppendTimes() {
        return configs.text("message.timestamp.type").equals("LogAppendTime");
    }

    /// Returns the base offsets of the segments.
    List<Long> segments() {
        return segments;
    }

    long startOffset() {
        return startOffset;
    }

    long endOffset() {
        return endOffset;
    }

    void onAppended(int records) {
        endOffset += records;
    }

    void onDeletedBefore(long offset) {
        startOffset = Math.max(startOffset, offset);
    }

    boolean hasTransactions() {
        return hasTransactions;
    }

    void onTransaction() {
        hasTransactions = true;
    }

    /// @param isSameLayout whether both clusters have batches of the same sizes in the same
    ///   segments
    void onRead(List<FetchedBatch> all, List<Long> baseOffsets, boolean isSameLayout) {
        batches = all;
        segments = baseOffsets;
        hasSameLayout = isSameLayout;
    }

    boolean hasSameLayout() {
        return hasSameLayout;
    }

    /// Returns the batches that have records at or after an offset.
    List<FetchedBatch> batchesFrom(long offset) {
        return batches.stream().filter(batch -> batch.lastOffset() >= offset).toList();
    }

    /// Returns the `topics` of a request that has these fields for this partition.
    List<?> inTopics(Map<String, ?> fields) {
        return List.of(
                Map.of(
                        "name",
                        topic,
                        "topic",
                        topic,
                        "topicId",
                        topic,
                        "partitions",
                        List.of(fields)));
    }

    /// Returns a ListOffsets request for a timestamp, or for a special value such as -1.
    Request listOffsets(Clusters clusters, long timestamp) {
        Map<String, ?> query =
                Map.of("partitionIndex", partition, "timestamp", timestamp, "maxNumOffsets", 1);
        return clusters.latest("ListOffsets", Map.of("replicaId", -1, "topics", inTopics(query)));
    }

    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
