package dev.odradek.broker.security.sasl;

import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;

/// SASL with custom classes: callback handlers, logins and entire mechanisms. Each method throws an
/// [dev.odradek.broker.config.setting.InvalidSettingException] if a class cannot be used.
public interface CustomSasl {
    /// Returns the mechanism that authenticates clients on a listener.
    ServerMechanism server(String listener, String mechanism);

    /// Returns the mechanism with which this node authenticates to the named listener of other
    /// nodes.
    ClientMechanism client(String listener, String mechanism);

    /// Runs the custom JAAS login of a listener that authenticates its clients with a built-in
    /// mechanism.
    void saslServer(String listener, String mechanism);
}
