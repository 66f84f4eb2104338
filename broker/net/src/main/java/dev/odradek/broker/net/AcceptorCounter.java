package dev.odradek.broker.net;

/// The counters that a listener keeps for incoming connections.
public enum AcceptorCounter {
    /// Accepted connections, including those that are then rejected.
    ACCEPTED,
    /// The number of times that accepting was throttled by `max.connection.creation.rate`.
    THROTTLES,
    /// The total throttle time of the listener, in milliseconds.
    THROTTLE_MS,
    /// Connections that were delayed and then rejected because their IP address exceeded its
    /// connection rate.
    IP_THROTTLES,
    /// The total delay of the connections counted in [#IP_THROTTLES], in milliseconds.
    IP_THROTTLE_MS
}
