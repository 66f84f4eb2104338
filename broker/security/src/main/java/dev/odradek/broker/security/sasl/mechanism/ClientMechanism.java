package dev.odradek.broker.security.sasl.mechanism;

import dev.odradek.broker.peer.PeerAuthenticator;

/// A mechanism with which this node authenticates to other nodes. Thread-safe.
public interface ClientMechanism {
    /// Starts an authentication to a host.
    Exchange begin(String host);

    /// One authentication, used by one thread at a time. A step may block or take milliseconds.
    interface Exchange {
        /// @param challenge the server's last token; empty for the first step
        PeerAuthenticator.Step next(byte[] challenge);
    }
}
