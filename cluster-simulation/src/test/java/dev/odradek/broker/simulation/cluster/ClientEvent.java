package dev.odradek.broker.simulation.cluster;

/// The results of clients that [EventCounts] counts.
public enum ClientEvent {
    RECORD_ACKNOWLEDGED,
    TRANSACTION_COMMITTED,
    SHARE_STATE_WRITTEN,
    DEAD_LETTER_READ,
    TOMBSTONE_REMOVED,
    SCHEMA_REGISTERED,
    LEGACY_RECORD_ACKNOWLEDGED,
    LEGACY_RECORD_READ,
    HANGING_TRANSACTION_ABORTED,
    HEALTHY_REQUEST_TIMED
}
