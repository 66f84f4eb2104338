package dev.odradek.base.check;

/// Indicates a bug in this project: the code reached a state that should be impossible.
public final class BrokenInvariantException extends IllegalStateException {
    public BrokenInvariantException(String message) {
        super(message);
    }
}
