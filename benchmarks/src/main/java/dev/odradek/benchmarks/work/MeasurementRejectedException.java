package dev.odradek.benchmarks.work;

/// Thrown when a measurement must be rejected because it is not comparable.
public final class MeasurementRejectedException extends Exception {
    private static final long serialVersionUID = 1L;

    private static final int LINE_MAX = 200;

    private final String reason;

    /// @param reason a human-readable explanation
    public MeasurementRejectedException(String reason) {
        super(reason);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }

    /// Returns a short description of any failure.
    public static String reasonOf(Throwable failure) {
        if (failure instanceof MeasurementRejectedException rejected) {
            return rejected.reason();
        }
        String line = failure.toString().lines().findFirst().orElse("");
        return line.length() <= LINE_MAX ? line : line.substring(0, LINE_MAX) + "...";
    }
}
