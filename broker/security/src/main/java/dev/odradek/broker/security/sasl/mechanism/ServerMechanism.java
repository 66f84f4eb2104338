package dev.odradek.broker.security.sasl.mechanism;

import dev.odradek.broker.dispatch.ConnectionState;

/// A mechanism by which clients log in, for all connections of a listener. Any thread.
public interface ServerMechanism {
    /// Begins a login.
    ServerExchange begin();

    /// As [#begin()], where the login depends on the connection.
    default ServerExchange begin(ConnectionState connection) {
        return begin();
    }

    /// Whether a login may wait or take milliseconds, and so must not run on an event loop.
    default boolean blocks() {
        return false;
    }
}
