package dev.odradek.broker.metadata;

import org.jspecify.annotations.Nullable;

/// Exchanges one tagged field with the active controller in this broker's heartbeats.
///
/// Both methods run on the lifecycle queue and must not block. An exception is logged and does not
/// affect the heartbeat. A request may be lost, repeated or overtaken by a later one, and a Kafka
/// controller ignores the field.
public interface HeartbeatExtension {
    /// Returns the field of the heartbeat that is about to be sent, or null for none.
    byte @Nullable [] requestField();

    /// Called for a successful response, unless the response to a later heartbeat arrived first.
    ///
    /// @param field the response's field, or null if it has none
    default void onResponse(byte @Nullable [] field) {}
}
