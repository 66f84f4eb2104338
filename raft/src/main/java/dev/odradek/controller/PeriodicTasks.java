package dev.odradek.controller;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The tasks that the active controller runs periodically until it loses leadership.
@OwnedBy("the controller's queue")
final class PeriodicTasks {
    private static final long INITIAL_BACKOFF_MS = 100;
    private static final long MAX_BACKOFF_MS = 10_000;

    /// The result of one run.
    enum Outcome {
        DONE,

        /// More work remains, so the task runs again immediately.
        MORE,

        /// The next run is delayed by an exponential backoff, and by at least the normal interval.
        FAILED
    }

    private final TaskQueue queue;
    private final List<Recurring> running = new ArrayList<>();

    PeriodicTasks(TaskQueue queue) {
        this.queue = queue;
    }

    /// Runs `task` after `firstMs`, and then periodically.
    ///
    /// @param intervalMs queried before each run; an initial value of 0 or less disables the task
    void add(long firstMs, LongSupplier intervalMs, Supplier<Outcome> task) {
        if (intervalMs.getAsLong() > 0) {
            var recurring = new Recurring(intervalMs, task);
            running.add(recurring);
            recurring.next = queue.schedule(firstMs, recurring);
        }
    }

    /// Stops all tasks. May be called from one of the tasks.
    void stop() {
        for (var recurring : running) {
            recurring.isStopped = true;
            recurring.next.cancel();
        }
        running.clear();
    }

    private final class Recurring implements Runnable {
        private final LongSupplier intervalMs;
        private final Supplier<Outcome> task;
        private final ExponentialBackoff backoff =
                new ExponentialBackoff(INITIAL_BACKOFF_MS, MAX_BACKOFF_MS);
        private ScheduledTask next = () -> {};
        private boolean isStopped;

        Recurring(LongSupplier intervalMs, Supplier<Outcome> task) {
            this.intervalMs = intervalMs;
            this.task = task;
        }

        @Override
        public void run() {
            if (isStopped) {
                return;
            }
            long delayMs = delayMs(task.get());
            if (!isStopped) {
                next = queue.schedule(delayMs, this);
            }
        }

        private long delayMs(Outcome outcome) {
            if (outcome == Outcome.FAILED) {
                return Math.max(backoff.onFailure(), intervalMs.getAsLong());
            }
            backoff.onSuccess();
            return outcome == Outcome.MORE ? 0 : intervalMs.getAsLong();
        }
    }
}
