package dev.odradek.broker.security.sasl;

import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;

/// SASL by classes of the user's: callback handlers, logins, and whole mechanisms. Each method
/// throws an [dev.odradek.broker.config.setting.InvalidSettingException] when a class cannot be
/// used.
public interface PluggedSasl {
    /// How clients log in at a listener.
    ServerMechanism server(String listener, String mechanism);

    /// How this node logs in at the listener of that name on other nodes.
    ClientMechanism client(String listener, String mechanism);

    /// Runs the JAAS login of a listener whose clients a built-in mechanism authenticates.
    void login(String listener, String mechanism);
}
