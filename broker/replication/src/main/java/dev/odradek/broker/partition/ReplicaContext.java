package dev.odradek.broker.partition;

import dev.odradek.base.time.Clock;
import java.util.function.LongSupplier;

/// What the partitions of a node share: who they are, what they know of others, whom they ask.
///
/// @param brokerId of this node
/// @param clock its monotonic time says how far a follower is behind
/// @param lagMsMax a follower that is behind for longer is out of sync (`replica.lag.time.max.ms`)
/// @param meters what they count
public record ReplicaContext(
        int brokerId,
        Clock clock,
        BrokerStates brokers,
        IsrProposals proposals,
        LongSupplier lagMsMax,
        BrokerMeters meters) {
    public ReplicaContext(
            int brokerId,
            Clock clock,
            BrokerStates brokers,
            IsrProposals proposals,
            LongSupplier lagMsMax) {
        this(brokerId, clock, brokers, proposals, lagMsMax, new BrokerMeters(clock));
    }

    /// A node without others: no follower is ever taken into the in-sync set.
    public static ReplicaContext alone(int brokerId, Clock clock) {
        return new ReplicaContext(
                brokerId, clock, BrokerStates.NONE, (_, _) -> {}, () -> Long.MAX_VALUE);
    }
}
