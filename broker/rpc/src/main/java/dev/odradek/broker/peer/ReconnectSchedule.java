package dev.odradek.broker.peer;

import dev.odradek.base.retry.ExponentialBackoff;

/// The time and timeout of the next connection attempt. The backoff starts at the failure, not at
/// the next request. Otherwise, requests whose timeouts are shorter than the backoff would never
/// trigger an attempt.
///
/// Source: Kafka's `reconnect.backoff.ms` and `reconnect.backoff.max.ms` and their defaults.
final class ReconnectSchedule {
    private static final long BACKOFF_MS = 50;
    private static final long BACKOFF_MS_MAX = 1000;

    // The connection setup timeout also grows with each failure, so that a slow node gets more
    // time.
    private static final long SETUP_MS = 2000;
    private static final long SETUP_MS_MAX = 10_000;

    private final ExponentialBackoff backoff = new ExponentialBackoff(BACKOFF_MS, BACKOFF_MS_MAX);
    private long nextAttemptMs;

    /// @param nowMs monotonic time
    void onFailure(long nowMs) {
        nextAttemptMs = nowMs + backoff.onFailure();
    }

    void onSuccess() {
        backoff.onSuccess();
    }

    /// Whether an attempt has failed since the last success.
    boolean isFailing() {
        return backoff.failures() > 0;
    }

    /// Time left until the next attempt is allowed; 0 if it is allowed now.
    long remainingMs(long nowMs) {
        return isFailing() ? Math.max(0, nextAttemptMs - nowMs) : 0;
    }

    /// The time that the next attempt may take to become ready for requests.
    long setupMs() {
        return ExponentialBackoff.delayMs(SETUP_MS, backoff.failures(), SETUP_MS_MAX);
    }
}
