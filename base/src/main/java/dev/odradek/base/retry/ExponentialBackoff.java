package dev.odradek.base.retry;

/// The delay before a retry. It doubles with each consecutive failure, up to a maximum, and has no
/// jitter.
///
/// Not thread-safe.
public final class ExponentialBackoff {
    private static final int DOUBLINGS_MAX = 30;

    private final long initialMs;
    private final long maxMs;
    private int failures;

    public ExponentialBackoff(long initialMs, long maxMs) {
        this.initialMs = initialMs;
        this.maxMs = maxMs;
    }

    /// Returns the delay for a caller that counts failures itself.
    ///
    /// @param previousFailures consecutive failures before the current one
    public static long delayMs(long initialMs, int previousFailures, long maxMs) {
        int doublings = Math.min(previousFailures, DOUBLINGS_MAX);
        return initialMs > maxMs >> doublings ? maxMs : initialMs << doublings;
    }

    /// Counts a failure, and returns the delay before the next attempt.
    public long onFailure() {
        return delayMs(initialMs, failures++, maxMs);
    }

    /// Resets the delay to its initial value.
    public void onSuccess() {
        failures = 0;
    }

    /// Returns the number of failures since the last success.
    public int failures() {
        return failures;
    }
}
