package dev.odradek.base.logging;

/// Decides which messages of a [RateLimitedLog] are logged. Implementations are thread-safe.
interface LogLimit {
    /// The message is dropped.
    long SUPPRESS = -1;

    /// The message is logged at DEBUG.
    long DEMOTE = -2;

    /// Counts a message.
    ///
    /// @return [#SUPPRESS], [#DEMOTE], or the number of suppressed messages to report with this one
    long admit(Object key);
}
