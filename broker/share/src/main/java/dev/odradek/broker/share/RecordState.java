package dev.odradek.broker.share;

/// The delivery state of an in-flight record. Source: KIP-932, KIP-1191.
///
/// ```
///                 fetched                 accepted
///   AVAILABLE -------------> ACQUIRED ----------------> ACKNOWLEDGED
///             <-------------          ----------------> ARCHIVED
///       released, or its lock             rejected, a gap, or
///       has expired                       delivery limit reached
/// ```
///
/// If the group has a dead-letter topic, a record that is rejected or reaches the delivery limit is
/// ARCHIVING until it has been written there, and only then ARCHIVED.
enum RecordState {
    AVAILABLE((byte) 0),
    ACQUIRED((byte) 1),
    ACKNOWLEDGED((byte) 2),
    ARCHIVING((byte) 3),
    ARCHIVED((byte) 4);

    private final byte id;

    RecordState(byte id) {
        this.id = id;
    }

    /// Returns the ID under which the share coordinator stores the state.
    byte id() {
        return id;
    }

    /// Whether the record's delivery is complete, so that the start offset may move past it.
    boolean isFinal() {
        return this == ACKNOWLEDGED || this == ARCHIVED;
    }

    /// @throws IllegalArgumentException if the ID is unknown
    static RecordState of(byte id) {
        return switch (id) {
            case 0 -> AVAILABLE;
            case 1 -> ACQUIRED;
            case 2 -> ACKNOWLEDGED;
            case 3 -> ARCHIVING;
            case 4 -> ARCHIVED;
            default -> throw new IllegalArgumentException("Unknown record state ID " + id);
        };
    }
}
