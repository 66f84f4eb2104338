package dev.odradek.broker.partition;

import dev.odradek.wire.codec.Uuid;

/// What a leader has to know of other brokers before it counts on them. Any thread; answers by the
/// newest metadata that this broker has.
public interface BrokerStates {
    /// In place of the epoch of a broker that is not registered.
    long UNKNOWN_EPOCH = -1;

    /// Whether the broker may be in sync: registered, not fenced, not shutting down (KIP-841).
    boolean isEligible(int brokerId);

    /// Whether the broker can serve a replica that lies in this log directory (KIP-858).
    default boolean isOnline(int brokerId, Uuid directory) {
        return true;
    }

    /// Whether the broker is registered and not fenced.
    boolean isAlive(int brokerId);

    /// The epoch of the broker's registration, or [#UNKNOWN_EPOCH].
    long epoch(int brokerId);

    /// A node that knows of no other.
    BrokerStates NONE =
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
}
