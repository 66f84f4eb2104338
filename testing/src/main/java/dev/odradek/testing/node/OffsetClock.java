package dev.odradek.testing.node;

import dev.odradek.base.time.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// The system clock plus the offset by which a test has advanced it. Thread-safe.
final class OffsetClock implements Clock {
    private static final long NANOS_PER_MS = 1_000_000;

    private final Clock system = Clock.system();
    private final AtomicLong offsetNanos = new AtomicLong();

    /// @throws ArithmeticException if the clock would be more than 292 years ahead
    void advance(Duration duration) {
        offsetNanos.accumulateAndGet(duration.toNanos(), Math::addExact);
    }

    @Override
    public long wallMs() {
        return system.wallMs() + offsetNanos.get() / NANOS_PER_MS;
    }

    @Override
    public long nanoTime() {
        return system.nanoTime() + offsetNanos.get();
    }
}
