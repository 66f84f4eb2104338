package dev.odradek.broker.net.listener;

/// Thrown if a listener cannot be bound. The message is one line for the operator, with the
/// listener, the address, the reason and the fix.
public final class BindFailedException extends Exception {
    public BindFailedException(ListenerBinding listener, String reason, Throwable cause) {
        super(
                "listener "
                        + listener.name()
                        + " failed to bind to "
                        + listener.address()
                        + ": "
                        + reason,
                cause);
    }
}
