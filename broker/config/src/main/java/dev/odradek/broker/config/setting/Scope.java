package dev.odradek.broker.config.setting;

/// The kind of resource or entity that a setting applies to.
public enum Scope {
    /// A setting of a node. It is set in the properties file, and some can also be updated
    /// dynamically.
    BROKER,
    /// A setting of a node that can only be set dynamically: the replication throttle rates.
    BROKER_AT_RUN_TIME,
    TOPIC,
    GROUP,
    CLIENT_METRICS,
    /// A user, a client ID, or a combination of both.
    USER_OR_CLIENT,
    /// A client IP address.
    IP
}
