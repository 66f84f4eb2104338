package dev.odradek.broker.security.tls;

import dev.odradek.broker.config.BrokerConfig;
import javax.net.ssl.SSLEngine;

/// The TLS engines of one listener, created by a custom `ssl.engine.factory.class`.
public interface TlsEnginePlugin {
    /// Returns an engine for an accepted connection.
    SSLEngine server(String peerHost, int peerPort);

    /// Returns an engine for a connection to the same listener on another node.
    SSLEngine client(String peerHost, int peerPort);

    /// Returns the resolver for the principals of clients.
    TlsPrincipalResolver principalResolver();

    /// Validates a dynamic config update.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if the custom class cannot
    ///   use the new settings
    void check(BrokerConfig proposed);

    /// Applies a dynamic config update to new connections.
    void reconfigure(BrokerConfig changed);
}
