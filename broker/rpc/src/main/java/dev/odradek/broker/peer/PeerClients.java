package dev.odradek.broker.peer;

import java.util.Map;

/// Connects this node to brokers in the way a client does: to any listener, with its own security
/// settings.
@FunctionalInterface
public interface PeerClients {
    /// Returns channels to a listener of the other brokers. They are closed with the node. Must be
    /// called before the node starts. Settings that cannot be used make it throw an
    /// `InvalidSettingException`.
    ///
    /// @param settings the settings of a Kafka client, of which `security.protocol`, `ssl.*` and
    ///   `sasl.*` apply. For each of the three that is absent, the node's settings for the listener
    ///   apply
    PeerChannels channels(String listener, Map<String, String> settings);
}
