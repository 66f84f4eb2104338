package dev.odradek.broker.mirror.copy;

import dev.odradek.metadata.TopicMirror;

/// A mirror whose records are to be copied.
///
/// @param tombstoneRetentionMs the source's `delete.retention.ms` if it is compacted, otherwise -1
public record CopiedTopic(
        String name, int partitions, TopicMirror mirror, long tombstoneRetentionMs) {
    boolean isCompacted() {
        return tombstoneRetentionMs >= 0;
    }
}
