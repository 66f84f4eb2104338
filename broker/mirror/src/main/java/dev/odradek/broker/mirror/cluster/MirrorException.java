package dev.odradek.broker.mirror.cluster;

import java.util.concurrent.CompletionException;

/// An expected failure, whose message is written for the operator.
public final class MirrorException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MirrorException(String message) {
        super(message, null, false, false);
    }

    /// Returns the message of a future's failure.
    ///
    /// @throws CompletionException if the failure is unexpected
    public static String reason(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof MirrorException) {
            return String.valueOf(cause.getMessage());
        }
        throw new CompletionException(cause);
    }
}
