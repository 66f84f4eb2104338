package dev.odradek.broker.config.setting;

/// The kind of resource or entity that a setting applies to.
public enum Scope {
    /// A node. Set in the properties file; some can also be updated dynamically.
    BROKER,
    /// A node, dynamic only: the replication throttle rates.
    BROKER_AT_RUN_TIME,
    TOPIC,
    GROUP,
    CLIENT_METRICS,
    /// A user, a client ID, or a combination of both.
    USER_OR_CLIENT,
    /// A client IP address.
    IP
}
