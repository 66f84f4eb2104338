package dev.odradek.broker.net;

/// The counters that a listener keeps for incoming connections.
public enum Arrivals {
    /// Accepted connections, including those that are then rejected.
    ACCEPTED,
    /// The number of times that accepting was throttled by `max.connection.creation.rate`.
    WAITS,
    /// The total throttle time of the listener, in milliseconds.
    WAIT_MS,
    /// Connections that were delayed and then rejected because their IP address exceeded its
    /// connection rate.
    WAITS_OF_IP,
    /// The total delay of these connections, in milliseconds.
    WAIT_OF_IP_MS
}
