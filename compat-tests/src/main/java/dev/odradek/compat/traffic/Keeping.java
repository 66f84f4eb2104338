package dev.odradek.compat.traffic;

/// The acknowledged records that a topic must retain.
public enum Keeping {
    /// Every record.
    ALL,
    /// Every record at or above the log start offset.
    NEWEST,
    /// At least the last record of each key. If that record is a tombstone, the key may be gone
    /// entirely.
    LAST_OF_KEY
}
