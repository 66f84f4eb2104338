package dev.odradek.broker.mirror.cluster;

import java.util.concurrent.CompletionException;

/// An expected failure, whose message is written for the operator.
public final class MirrorException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isPermanent;

    public MirrorException(String message) {
        this(message, false);
    }

    /// @param isPermanent whether a retry is pointless until the operator has acted
    public MirrorException(String message, boolean isPermanent) {
        super(message, null, false, false);
        this.isPermanent = isPermanent;
    }

    public static boolean isRetriable(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof MirrorException expected && !expected.isPermanent;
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
