package dev.odradek.wire.legacy;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.ValidationOutcome.Fault;

/// Signals a produced message set that cannot be converted.
public final class RejectedMessagesException extends RuntimeException {
    private final ErrorCode error;
    private final Fault fault;

    RejectedMessagesException(ErrorCode error, String problem) {
        this(error, Fault.OTHER, problem);
    }

    RejectedMessagesException(ErrorCode error, Fault fault, String problem) {
        super(problem, null, false, false);
        this.error = error;
        this.fault = fault;
    }

    /// The error for the producer.
    public ErrorCode error() {
        return error;
    }

    public Fault fault() {
        return fault;
    }
}
