package dev.odradek.broker.replica;

import java.util.function.LongSupplier;

/// The replication settings that can be updated dynamically. Each is read when it is needed.
///
/// @param lagMsMax a follower that lags for longer is out of sync (`replica.lag.time.max.ms`)
/// @param leaderBytesPerSecond the rate limit for sending to throttled followers
///   (`leader.replication.throttled.rate`)
/// @param followerBytesPerSecond the rate limit for fetching throttled partitions
///   (`follower.replication.throttled.rate`)
public record ReplicaLimits(
        LongSupplier lagMsMax,
        LongSupplier leaderBytesPerSecond,
        LongSupplier followerBytesPerSecond) {}
