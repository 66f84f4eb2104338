package dev.odradek.broker.telemetry;

/// Bytes that are no metrics.
final class MalformedMetricsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /// @param at index of the byte where that showed
    MalformedMetricsException(String problem, int at) {
        super(problem + " at byte " + at, null, false, false);
    }
}
