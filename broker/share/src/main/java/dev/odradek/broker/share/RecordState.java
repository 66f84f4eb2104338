package dev.odradek.broker.share;

/// What has become of a record that was handed out. Source: KIP-932.
///
/// ```
///                 fetched                 accepted
///   AVAILABLE -------------> ACQUIRED ----------------> ACKNOWLEDGED
///             <-------------          ----------------> ARCHIVED
///       released, or its lock             rejected, a gap, or
///       has expired                       delivered too often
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

    /// As the share coordinators keep it.
    byte id() {
        return id;
    }

    /// Whether the record is never handed out again.
    boolean isFinal() {
        return this == ACKNOWLEDGED || this == ARCHIVED;
    }

    /// @throws IllegalArgumentException when no state has that id
    static RecordState of(byte id) {
        return switch (id) {
            case 0 -> AVAILABLE;
            case 1 -> ACQUIRED;
            case 2 -> ACKNOWLEDGED;
            case 4 -> ARCHIVED;
            default -> throw new IllegalArgumentException("no record has the state " + id);
        };
    }
}
