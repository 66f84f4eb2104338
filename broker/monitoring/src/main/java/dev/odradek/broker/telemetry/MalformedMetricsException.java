package dev.odradek.broker.telemetry;

/// The payload is not a valid metrics message.
final class MalformedMetricsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// @param at the index of the byte at which the problem was detected
    MalformedMetricsException(String problem, int at) {
        super(problem + " at byte " + at, null, false, false);
    }
}
