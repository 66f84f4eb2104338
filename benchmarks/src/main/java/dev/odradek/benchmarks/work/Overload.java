package dev.odradek.benchmarks.work;

/// What happens to a measurement during which the broker or the client was overloaded.
public enum Overload {
    REJECT,

    /// For a test that only checks that a plan runs. In its short windows, one brief stall of the
    /// machine looks like overload.
    ACCEPT;

    private static final double CLIENT_UTILIZATION_MAX = 0.85;
    private static final double COMPLETED_FRACTION_MIN = 0.97;

    /// @param activity what the client's thread did
    /// @throws MeasurementRejectedException if that thread was saturated
    void checkClient(String activity, long cpuNanos, long nanos)
            throws MeasurementRejectedException {
        double share = (double) cpuNanos / nanos;
        rejectIf(
                share > CLIENT_UTILIZATION_MAX,
                "the client was saturated: %s took %d %% of a core"
                        .formatted(activity, Math.round(100 * share)));
    }

    /// @throws MeasurementRejectedException if the broker did not sustain the offered load
    void checkBroker(long sent, long completed) throws MeasurementRejectedException {
        rejectIf(
                completed < COMPLETED_FRACTION_MIN * sent,
                "the broker did not sustain the offered load: %d requests sent, %d completed"
                        .formatted(sent, completed));
    }

    private void rejectIf(boolean isOverloaded, String reason) throws MeasurementRejectedException {
        if (isOverloaded && this == REJECT) {
            throw new MeasurementRejectedException(reason);
        }
    }
}
