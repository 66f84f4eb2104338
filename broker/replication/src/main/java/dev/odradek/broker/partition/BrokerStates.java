package dev.odradek.broker.partition;

import dev.odradek.wire.codec.Uuid;
import org.jspecify.annotations.Nullable;

/// The state of other brokers that a leader needs for ISR decisions, based on this broker's latest
/// metadata. May be called on any thread.
public interface BrokerStates {
    /// The epoch of a broker that is not registered.
    long UNKNOWN_EPOCH = -1;

    /// Whether the broker may be in the ISR: registered, not fenced and not shutting down
    /// (KIP-841).
    boolean isEligible(int brokerId);

    /// Whether the broker can serve a replica in this log directory (KIP-858).
    default boolean isOnline(int brokerId, Uuid directory) {
        return true;
    }

    /// Whether the broker is registered and not fenced.
    boolean isAlive(int brokerId);

    /// The epoch of the broker's registration, or [#UNKNOWN_EPOCH].
    long epoch(int brokerId);

    /// The rack of the broker, or null if it has none.
    default @Nullable String rack(int brokerId) {
        return null;
    }
}
