package dev.odradek.broker.mirror.copy;

import dev.odradek.metadata.TopicMirror;

/// A mirror whose records are to be copied.
///
/// @param retentionMs the age at which the mirror's configs let records expire, or -1 for never
public record CopiedTopic(
        String name,
        int partitions,
        TopicMirror mirror,
        long retentionMs,
        TombstoneRetention tombstones) {
    boolean isCompacted() {
        return tombstones.isCompacted();
    }

    boolean hasSourceId() {
        return !mirror.sourceTopicId().isZero();
    }

    /// Whether Kafka Streams only passes records through the topic. It deletes them once they are
    /// processed, and recreates the topic only to discard them.
    boolean isRepartitionTopic() {
        return name.endsWith("-repartition") && !isCompacted();
    }

    /// @param timestampMs the timestamp of a record, or -1
    boolean hasExpired(long timestampMs, long nowMs) {
        return retentionMs >= 0 && timestampMs >= 0 && nowMs - timestampMs > retentionMs;
    }
}
