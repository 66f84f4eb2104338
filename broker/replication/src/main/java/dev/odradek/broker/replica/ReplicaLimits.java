package dev.odradek.broker.replica;

import dev.odradek.metadata.BalancerSettings;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The replication settings that can be updated dynamically. Each is read when it is needed.
///
/// @param lagMsMax a follower that lags for longer is out of sync (`replica.lag.time.max.ms`)
/// @param slowFollowerMs the delay above which a follower may be held out of the ISR
///   (`odradek.slow.follower.ms`)
/// @param leaderBytesPerSecond the rate limit for sending to throttled followers
///   (`leader.replication.throttled.rate`)
/// @param followerBytesPerSecond the rate limit for fetching throttled partitions
///   (`follower.replication.throttled.rate`)
/// @param balancer decides whether and how fast added replicas are paced
public record ReplicaLimits(
        LongSupplier lagMsMax,
        LongSupplier slowFollowerMs,
        LongSupplier leaderBytesPerSecond,
        LongSupplier followerBytesPerSecond,
        Supplier<BalancerSettings> balancer) {}
