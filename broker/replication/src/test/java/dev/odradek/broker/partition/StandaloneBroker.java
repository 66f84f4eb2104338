package dev.odradek.broker.partition;

import dev.odradek.base.time.Clock;

/// The replica context of a single-node cluster, in which no follower ever joins the ISR.
public final class StandaloneBroker {
    private StandaloneBroker() {}

    /// The view of a node that knows no other brokers.
    public static final BrokerStates NO_PEERS =
            new BrokerStates() {
                @Override
                public boolean isEligible(int brokerId) {
                    return false;
                }

                @Override
                public boolean isAlive(int brokerId) {
                    return false;
                }

                @Override
                public long epoch(int brokerId) {
                    return UNKNOWN_EPOCH;
                }
            };

    public static ReplicaContext context(int brokerId, Clock clock) {
        return new ReplicaContext(
                brokerId,
                clock,
                NO_PEERS,
                (_, _) -> {},
                () -> Long.MAX_VALUE,
                noDelays(clock),
                new BrokerMeters(clock),
                RemoteTier.NONE);
    }

    /// Returns delays that never hold a follower out.
    public static FollowerDelays noDelays(Clock clock) {
        return new FollowerDelays(clock, (_, _) -> {}, NO_PEERS, () -> 0, _ -> false);
    }
}
