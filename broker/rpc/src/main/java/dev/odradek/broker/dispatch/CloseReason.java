package dev.odradek.broker.dispatch;

/// The reason why the node closed a connection. Each close is counted; logging is limited to a few
/// times a minute per reason.
public enum CloseReason {
    /// The length prefix of a request is negative, too small for a header, or above the limit.
    FRAME_SIZE,
    /// The request could not be parsed.
    MALFORMED,
    /// An API key or version that the listener does not serve.
    UNSUPPORTED_API,
    /// A request took too long to arrive.
    TOO_SLOW,
    /// The client stopped reading responses while they held memory that other connections needed,
    /// or there was not enough memory to receive a request, handle it or write its response.
    MEMORY,
    /// The connection was idle for `connections.max.idle.ms`.
    IDLE,
    /// The client disconnected or the network failed.
    LOST,
    /// A connection limit was exceeded.
    CONNECTION_LIMIT,
    /// Authentication failed; every occurrence is logged.
    AUTHENTICATION,
    /// The SASL session expired and the client did not reauthenticate.
    SESSION_OVER,
    /// A request handler closed the connection.
    HANDLER,
    /// Records could not be read while their response was being sent, or the broker fenced itself
    /// because a log directory is stalled.
    STORAGE,
    /// An internal error left no response to send.
    BUG,
    /// The node is shutting down, or a dynamic update has removed or moved the listener.
    SHUTDOWN
}
