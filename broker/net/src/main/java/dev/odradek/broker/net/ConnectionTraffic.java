package dev.odradek.broker.net;

/// The counters for the connections of one listener on one event loop.
public enum ConnectionTraffic {
    /// Connections that were accepted.
    OPENED,
    /// Connections that were closed.
    CLOSED,
    /// Requests received, including authentication requests.
    REQUESTS,
    /// The total size of these requests.
    REQUEST_BYTES,
    /// Responses written to the socket.
    ANSWERS,
    /// The total and the maximum size of these responses.
    ANSWER_BYTES,
    /// Successful authentications: with SASL, or with a TLS handshake on listeners without SASL.
    LOGINS,
    /// Successful authentications of clients that cannot re-authenticate on the same connection.
    LAST_LOGINS,
    /// Failed authentications.
    FAILED_LOGINS,
    /// Successful re-authentications.
    REPEATED_LOGINS,
    /// The time that re-authentications took, in milliseconds.
    REPEATED_LOGIN_MS,
    /// Failed re-authentications.
    FAILED_REPEATED_LOGINS,
    /// Connections that were closed because their session expired.
    EXPIRED
}
