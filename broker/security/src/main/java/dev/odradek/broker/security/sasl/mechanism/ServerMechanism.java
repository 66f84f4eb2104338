package dev.odradek.broker.security.sasl.mechanism;

import dev.odradek.broker.dispatch.ConnectionState;

/// A mechanism that authenticates clients, shared by all connections of a listener. Thread-safe.
public interface ServerMechanism {
    /// Starts an authentication.
    ServerExchange begin();

    /// Like [#begin()], for mechanisms that depend on the connection.
    default ServerExchange begin(ConnectionState connection) {
        return begin();
    }

    /// Whether an authentication may block or take milliseconds, and so must not run on an event
    /// loop.
    default boolean blocks() {
        return false;
    }
}
