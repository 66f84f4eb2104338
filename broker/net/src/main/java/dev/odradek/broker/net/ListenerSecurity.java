package dev.odradek.broker.net;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.SecurityProtocol;
import dev.odradek.broker.security.assembly.Authentication;
import dev.odradek.broker.security.assembly.AuthenticationSetup;

/// The TLS and authentication components of a listener that is not in the properties file.
record ListenerSecurity(SecurityProtocol protocol, NodeTls tls, Authentication authentication)
        implements AutoCloseable {
    /// Reads the listener's key stores and logs in its SASL modules, which may block.
    ///
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if no client could connect
    ///   with these settings
    static ListenerSecurity open(
            AuthenticationSetup setup, BrokerConfig config, Listener listener) {
        NodeTls tls = NodeTls.ofListener(config, setup, listener.name());
        try {
            return new ListenerSecurity(
                    listener.protocol(), tls, setup.openListener(config, listener));
        } catch (RuntimeException e) {
            tls.close();
            throw e;
        }
    }

    @Override
    public void close() {
        tls.close();
        authentication.close();
    }
}
