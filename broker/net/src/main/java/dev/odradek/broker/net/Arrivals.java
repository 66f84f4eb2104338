package dev.odradek.broker.net;

/// What is counted of those who come to a listener.
public enum Arrivals {
    /// Connections that were accepted, also those that are refused.
    ACCEPTED,
    /// How often accepting had to wait to keep within `max.connection.creation.rate`.
    WAITS,
    /// How long, in milliseconds.
    WAIT_MS,
    /// Connections that are held and refused, since their address opens them too fast.
    WAITS_OF_IP,
    /// How long they are held, in milliseconds.
    WAIT_OF_IP_MS
}
