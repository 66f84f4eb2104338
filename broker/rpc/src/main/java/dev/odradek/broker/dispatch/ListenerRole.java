package dev.odradek.broker.dispatch;

/// The purpose of a listener. A listener serves the handlers that declare its role.
public enum ListenerRole {
    /// Clients and other brokers.
    BROKER,
    /// Voters, observers and brokers of the metadata quorum.
    CONTROLLER
}
