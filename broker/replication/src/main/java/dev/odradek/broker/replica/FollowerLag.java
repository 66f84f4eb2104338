package dev.odradek.broker.replica;

import dev.odradek.wire.TopicPartition;

/// How far this broker is behind the leader of a partition.
///
/// @param fetcher as [FetcherMeters#name]
/// @param records committed ones that are missing; -1 as long as that is not known
/// @param hasFailed whether what the leader sends cannot be taken
public record FollowerLag(
        String fetcher, TopicPartition partition, long records, boolean hasFailed) {}
