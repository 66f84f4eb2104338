package dev.odradek.broker.coordinator;

import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.time.Clock;

/// The delay before a failed shard is loaded again in the same leader epoch.
///
/// Not thread-safe: used only on the shard's task queue.
final class ReloadBackoff {
    private static final long INITIAL_MS = 10;
    private static final long MAX_MS = 30_000;

    /// The time without a failed assertion after which the next one gets the initial delay again.
    private static final long QUIET_MS = 2 * MAX_MS;

    enum Cause {
        /// The log could not be read or written.
        LOG_FAILURE,
        FAILED_ASSERTION
    }

    private final Clock clock;
    private final ExponentialBackoff logFailures = new ExponentialBackoff(INITIAL_MS, MAX_MS);
    private final ExponentialBackoff assertions = new ExponentialBackoff(INITIAL_MS, MAX_MS);
    private long lastAssertionMs;

    ReloadBackoff(Clock clock) {
        this.clock = clock;
    }

    /// Resets the delay after log failures. The delay after failed assertions stays, because a
    /// shard can write between each reload and the request or timer that stops it again.
    void onWritten() {
        logFailures.onSuccess();
    }

    /// Counts a failure, and returns the delay in milliseconds.
    long onFailure(Cause cause) {
        if (cause == Cause.LOG_FAILURE) {
            return logFailures.onFailure();
        }
        long nowMs = clock.monotonicMs();
        if (nowMs - lastAssertionMs >= QUIET_MS) {
            assertions.onSuccess();
        }
        lastAssertionMs = nowMs;
        return assertions.onFailure();
    }
}
