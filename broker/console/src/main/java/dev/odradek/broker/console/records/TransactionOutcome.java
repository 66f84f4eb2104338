package dev.odradek.broker.console.records;

/// The fate of a record for consumers with `isolation.level=read_committed`.
enum TransactionOutcome {
    /// The record is not transactional, or its transaction has committed.
    VISIBLE,
    ABORTED,
    OPEN,
    /// The record is after the last stable offset, and its transaction's marker has not been found.
    UNKNOWN
}
