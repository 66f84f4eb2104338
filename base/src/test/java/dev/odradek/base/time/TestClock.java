package dev.odradek.base.time;

import java.util.concurrent.atomic.AtomicLong;

/// A clock that advances only when the test sets it.
public record TestClock(AtomicLong nanos) implements Clock {
    public TestClock() {
        this(new AtomicLong());
    }

    public void advanceMs(long ms) {
        nanos.addAndGet(ms * 1_000_000);
    }

    @Override
    public long wallMs() {
        return nanos.get() / 1_000_000;
    }

    @Override
    public long nanoTime() {
        return nanos.get();
    }
}
