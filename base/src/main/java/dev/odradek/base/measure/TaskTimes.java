package dev.odradek.base.measure;

import dev.odradek.base.time.Clock;

/// The queue time and processing time of a queue's tasks.
///
/// Threads: any.
public final class TaskTimes {
    private static final double MICROS_IN_MS = 1000;

    private final Clock clock;
    private final Histogram waits;
    private final Histogram work;

    public TaskTimes(Clock clock) {
        this.clock = clock;
        waits = new Histogram(clock, MICROS_IN_MS);
        work = new Histogram(clock, MICROS_IN_MS);
    }

    /// Returns the queue times in milliseconds, of the tasks that have started.
    public Histogram waits() {
        return waits;
    }

    /// Returns the processing times in milliseconds.
    public Histogram work() {
        return work;
    }

    /// Wraps a task to measure its times. The queue time starts now.
    public Runnable timed(Runnable task) {
        long askedNanos = clock.nanoTime();
        return () -> {
            long beginNanos = waits.recordMicrosSince(askedNanos);
            task.run();
            work.recordMicrosSince(beginNanos);
        };
    }
}
