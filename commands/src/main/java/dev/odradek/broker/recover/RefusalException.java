package dev.odradek.broker.recover;

/// The recovery must not run. The message tells the operator why, and what to do.
public final class RefusalException extends RuntimeException {
    private static final long serialVersionUID = 1;

    RefusalException(String format, Object... arguments) {
        super(format.formatted(arguments), null, false, false);
    }
}
