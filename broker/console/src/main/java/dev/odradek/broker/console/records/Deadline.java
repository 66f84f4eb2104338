package dev.odradek.broker.console.records;

import dev.odradek.base.time.Clock;
import java.util.concurrent.TimeUnit;

/// A point in time by which a part of a request must end.
final class Deadline {
    private final Clock clock;
    private final long atNanos;

    Deadline(Clock clock, long inMs) {
        this.clock = clock;
        this.atNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(inMs);
    }

    boolean hasPassed() {
        return clock.nanoTime() - atNanos >= 0;
    }

    /// Returns this deadline, or a later one if less than `ms` remain.
    Deadline atLeast(long ms) {
        return remainingMs() >= ms ? this : new Deadline(clock, ms);
    }

    long remainingMs() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(atNanos - clock.nanoTime()));
    }
}
