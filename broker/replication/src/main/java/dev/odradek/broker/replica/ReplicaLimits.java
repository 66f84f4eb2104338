package dev.odradek.broker.replica;

import java.util.function.LongSupplier;

/// Settings of replication that may change at run time; each is asked for when it counts.
///
/// @param lagMsMax a follower that is behind for longer is out of sync (`replica.lag.time.max.ms`)
/// @param leaderBytesPerSecond to throttled followers (`leader.replication.throttled.rate`)
/// @param followerBytesPerSecond of throttled partitions from their leaders
///   (`follower.replication.throttled.rate`)
public record ReplicaLimits(
        LongSupplier lagMsMax,
        LongSupplier leaderBytesPerSecond,
        LongSupplier followerBytesPerSecond) {}
