package dev.odradek.broker.security.tls;

import dev.odradek.broker.config.BrokerConfig;
import javax.net.ssl.SSLEngine;

/// The engines of TLS for one listener, made by a class of the user's.
public interface PluggedEngines {
    /// For a connection that came in.
    SSLEngine server(String peerHost, int peerPort);

    /// For a connection to the listener of that name on another node.
    SSLEngine client(String peerHost, int peerPort);

    /// Who those are that connect.
    ClientNames names();

    /// Refuses settings that somebody wants to change at run time.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException when the class cannot use
    ///   them
    void check(BrokerConfig wanted);

    /// Takes over settings that were changed at run time, for new connections.
    void settings(BrokerConfig changed);
}
