package dev.odradek.log.remote;

/// The lifecycle of a remote segment. The ordinals are the state IDs in Kafka's metadata records.
public enum SegmentState {
    COPY_STARTED,
    COPY_FINISHED,
    DELETE_STARTED,
    DELETE_FINISHED;

    /// Whether a segment in this state may enter `next`. Repeating a state is allowed, because
    /// writers retry.
    public boolean mayBecome(SegmentState next) {
        return next == this
                || switch (this) {
                    case COPY_STARTED -> next == COPY_FINISHED || next == DELETE_STARTED;
                    case COPY_FINISHED -> next == DELETE_STARTED;
                    case DELETE_STARTED -> next == DELETE_FINISHED;
                    case DELETE_FINISHED -> false;
                };
    }
}
