package dev.odradek.base.measure;

import dev.odradek.base.time.Clock;

/// The queue time and processing time of a queue's tasks.
///
/// Thread-safe.
public final class TaskTimes {
    private static final double MICROS_IN_MS = 1000;

    private final Clock clock;
    private final Histogram queueTimes;
    private final Histogram processingTimes;

    public TaskTimes(Clock clock) {
        this.clock = clock;
        queueTimes = Histogram.striped(clock, MICROS_IN_MS);
        processingTimes = Histogram.striped(clock, MICROS_IN_MS);
    }

    /// Returns the queue times in milliseconds, of the tasks that have started.
    public Histogram queueTimes() {
        return queueTimes;
    }

    /// Returns the processing times in milliseconds.
    public Histogram processingTimes() {
        return processingTimes;
    }

    /// Wraps a task to measure its times. The queue time starts now.
    public Runnable timed(Runnable task) {
        long submittedNanos = clock.nanoTime();
        return () -> {
            long beginNanos = queueTimes.recordMicrosSince(submittedNanos);
            task.run();
            processingTimes.recordMicrosSince(beginNanos);
        };
    }
}
