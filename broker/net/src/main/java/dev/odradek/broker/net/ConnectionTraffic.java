package dev.odradek.broker.net;

/// What is counted of the connections of one listener on one event loop.
public enum ConnectionTraffic {
    /// Connections that were taken in.
    OPENED,
    /// Connections that have ended.
    CLOSED,
    /// Requests that have arrived, logins included.
    REQUESTS,
    /// Their bytes.
    REQUEST_BYTES,
    /// Answers that were given to the system.
    ANSWERS,
    /// Their bytes, and those of the longest.
    ANSWER_BYTES,
    /// Clients that have said who they are: by SASL, or in a TLS handshake where there is no SASL.
    LOGINS,
    /// Those of them who cannot do it again on the same connection.
    LAST_LOGINS,
    /// Clients that could not.
    FAILED_LOGINS,
    /// Clients that have done it again on the same connection.
    REPEATED_LOGINS,
    /// How long that took, in milliseconds.
    REPEATED_LOGIN_MS,
    /// Clients that could not do it again.
    FAILED_REPEATED_LOGINS,
    /// Connections that were closed since a login had run out.
    EXPIRED
}
