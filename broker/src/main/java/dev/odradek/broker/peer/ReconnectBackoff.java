package dev.odradek.broker.peer;

import dev.odradek.base.task.GrowingPause;

/// Delay between connection attempts: it doubles with each failure, up to a limit. It counts from
/// the failure, not from the next request, so callers whose time-outs are shorter than the delay
/// still get their attempts.
///
/// Source: Kafka's `reconnect.backoff.ms` and `reconnect.backoff.max.ms` and their defaults.
final class ReconnectBackoff {
    private static final long FIRST_MS = 50;
    private static final long LAST_MS = 1000;

    // The setup of a connection, likewise: a node that is slow to answer gets more time.
    private static final long SETUP_FIRST_MS = 2000;
    private static final long SETUP_LAST_MS = 10_000;

    private int failures;
    private long nextAttemptMs;

    /// An attempt failed.
    ///
    /// @param nowMs monotonic time
    void onFailure(long nowMs) {
        nextAttemptMs = nowMs + GrowingPause.afterMs(FIRST_MS, failures, LAST_MS);
        failures++;
    }

    /// The other side does what it is there for.
    void onSuccess() {
        failures = 0;
    }

    /// Whether an attempt has failed since the last success.
    boolean isFailing() {
        return failures > 0;
    }

    /// Time left until the next attempt is allowed; 0 if it is allowed now.
    long remainingMs(long nowMs) {
        return failures == 0 ? 0 : Math.max(0, nextAttemptMs - nowMs);
    }

    /// How long the next try may take until requests can be sent.
    long setupMs() {
        return GrowingPause.afterMs(SETUP_FIRST_MS, failures, SETUP_LAST_MS);
    }
}
