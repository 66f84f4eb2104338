package dev.odradek.base.measure;

import dev.odradek.base.time.Clock;
import java.util.concurrent.atomic.AtomicLong;

/// A clock that the test sets.
record TestClock(AtomicLong nanos) implements Clock {
    @Override
    public long wallMs() {
        return nanos.get() / 1_000_000;
    }

    @Override
    public long nanoTime() {
        return nanos.get();
    }
}
