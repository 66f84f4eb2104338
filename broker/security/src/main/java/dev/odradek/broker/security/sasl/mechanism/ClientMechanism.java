package dev.odradek.broker.security.sasl.mechanism;

import dev.odradek.broker.peer.PeerLogin;

/// A mechanism by which this node logs in at others. Any thread.
public interface ClientMechanism {
    /// Begins a login at a host.
    Exchange begin(String host);

    /// One login, on one thread at a time. It may wait, and take milliseconds.
    interface Exchange {
        /// @param challenge the other side's last token; empty at the beginning
        PeerLogin.Step next(byte[] challenge);
    }
}
