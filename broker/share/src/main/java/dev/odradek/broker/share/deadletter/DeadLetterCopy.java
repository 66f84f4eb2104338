package dev.odradek.broker.share.deadletter;

/// The parts of its original that a dead-letter record includes, from the least to the most.
enum DeadLetterCopy {
    NOTHING,
    KEY_AND_VALUE,
    /// The key, the value and the headers.
    WHOLE_RECORD;

    DeadLetterCopy max(DeadLetterCopy other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
