package dev.odradek.broker.node;

/// The node cannot start. The message is a single line for the operator.
public final class StartFailedException extends RuntimeException {
    public StartFailedException(String message) {
        super(message);
    }

    public StartFailedException(String message, Throwable cause) {
        super(message, cause);
    }
}
