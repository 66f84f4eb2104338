package dev.odradek.wire.record;

/// The source of a topic's record timestamps (`message.timestamp.type`).
public enum TimestampType {
    /// The timestamp that the producer set.
    CREATE_TIME,
    /// The time at which the leader appended the batch.
    LOG_APPEND_TIME
}
