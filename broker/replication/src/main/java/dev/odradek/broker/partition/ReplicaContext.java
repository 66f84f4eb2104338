package dev.odradek.broker.partition;

import dev.odradek.base.time.Clock;
import java.util.function.LongSupplier;

/// The dependencies shared by all partitions of a node.
///
/// @param brokerId the ID of this node
/// @param clock its monotonic time measures follower lag
/// @param lagMsMax a follower that lags for longer is out of sync (`replica.lag.time.max.ms`)
/// @param delays finds the followers that are slow without being out of sync
/// @param meters the broker-wide meters
/// @param remote [RemoteTier#NONE] without tiered storage
public record ReplicaContext(
        int brokerId,
        Clock clock,
        BrokerStates brokers,
        IsrProposals proposals,
        LongSupplier lagMsMax,
        FollowerDelays delays,
        BrokerMeters meters,
        RemoteTier remote) {}
