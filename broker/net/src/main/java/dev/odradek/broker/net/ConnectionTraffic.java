package dev.odradek.broker.net;

/// The counters for the connections of one listener on one event loop.
public enum ConnectionTraffic {
    /// Connections that were accepted.
    OPENED,
    /// Connections that were closed.
    CLOSED,
    /// Requests received, including authentication requests.
    REQUESTS,
    /// The total size of the requests received, in bytes.
    REQUEST_BYTES,
    /// Responses written to the socket.
    RESPONSES,
    /// The total and the maximum size of the responses written, in bytes.
    RESPONSE_BYTES,
    /// Successful authentications: with SASL, or with a TLS handshake on listeners without SASL.
    AUTHENTICATIONS,
    /// Successful authentications of clients that cannot re-authenticate on the same connection.
    AUTHENTICATIONS_NO_REAUTH,
    /// Failed authentications.
    FAILED_AUTHENTICATIONS,
    /// Successful re-authentications.
    REAUTHENTICATIONS,
    /// The time that re-authentications took, in milliseconds.
    REAUTHENTICATION_MS,
    /// Failed re-authentications.
    FAILED_REAUTHENTICATIONS,
    /// Connections that were closed because their SASL session expired.
    EXPIRED
}
