package dev.odradek.broker.metrics.lag;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A partition that has a leader, and where this broker can read it.
///
/// @param directory the log directory of this broker's replica, or null unless that replica is in
///   sync and readable
record PartitionRoute(
        TopicPartition id,
        Uuid topicId,
        int leader,
        int leaderEpoch,
        boolean isCompacted,
        boolean isTiered,
        @Nullable Path directory) {}
