package dev.odradek.broker.share;

/// The delivery state of an in-flight record. Source: KIP-932.
///
/// ```
///                 fetched                 accepted
///   AVAILABLE -------------> ACQUIRED ----------------> ACKNOWLEDGED
///             <-------------          ----------------> ARCHIVED
///       released, or its lock             rejected, a gap, or
///       has expired                       delivery limit reached
/// ```
enum RecordState {
    AVAILABLE((byte) 0),
    ACQUIRED((byte) 1),
    ACKNOWLEDGED((byte) 2),
    ARCHIVED((byte) 4);

    private final byte id;

    RecordState(byte id) {
        this.id = id;
    }

    /// Returns the ID under which the share coordinator stores the state.
    byte id() {
        return id;
    }

    /// Whether the record will never be delivered again.
    boolean isFinal() {
        return this == ACKNOWLEDGED || this == ARCHIVED;
    }

    /// @throws IllegalArgumentException if the ID is unknown
    static RecordState of(byte id) {
        return switch (id) {
            case 0 -> AVAILABLE;
            case 1 -> ACQUIRED;
            case 2 -> ACKNOWLEDGED;
            case 4 -> ARCHIVED;
            default -> throw new IllegalArgumentException("Unknown record state ID " + id);
        };
    }
}
