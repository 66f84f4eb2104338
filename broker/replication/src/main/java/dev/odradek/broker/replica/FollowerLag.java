package dev.odradek.broker.replica;

import dev.odradek.wire.TopicPartition;

/// How far this broker lags behind the leader of a partition.
///
/// @param fetcher the [FetcherMeters#name]
/// @param records the number of missing committed records; -1 while unknown
/// @param hasFailed whether appending the leader's data failed
public record FollowerLag(
        String fetcher, TopicPartition partition, long records, boolean hasFailed) {}
