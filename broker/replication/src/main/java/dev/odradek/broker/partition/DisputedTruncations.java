package dev.odradek.broker.partition;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.time.Clock;

/// Counts how often leaders have told this broker to truncate records that it should keep. That
/// mostly happens before the first scrape after a startup, where an alert would miss the increase
/// of a counter. So the count is a gauge, which returns to 0 an hour after the last event.
///
/// Thread-safe.
public final class DisputedTruncations {
    private static final long RESET_MS = 3_600_000;

    private final Clock clock;

    @GuardedBy("this")
    private int count;

    @GuardedBy("this")
    private long lastMs;

    DisputedTruncations(Clock clock) {
        this.clock = clock;
    }

    public synchronized void mark() {
        count = recentCount() + 1;
        lastMs = clock.monotonicMs();
    }

    public synchronized int recentCount() {
        return clock.monotonicMs() - lastMs < RESET_MS ? count : 0;
    }
}
