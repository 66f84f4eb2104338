package dev.odradek.controller;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// What the active controller does by itself, again and again until it stands by.
@OwnedBy("the controller's queue")
final class OwnTasks {
    private static final long FAILED_FIRST_MS = 100;
    private static final long FAILED_LAST_MS = 10_000;

    /// What came of one run.
    enum Outcome {
        DONE,

        /// There is more to do: the task runs again at once.
        MORE,

        /// The next run waits, longer each time, and no less than after a good one.
        FAILED
    }

    private final TaskQueue queue;
    private final List<Recurring> running = new ArrayList<>();

    OwnTasks(TaskQueue queue) {
        this.queue = queue;
    }

    /// Runs `task` after `firstMs`, then ever again.
    ///
    /// @param intervalMs asked for each time; not above 0 at the beginning for never
    void add(long firstMs, LongSupplier intervalMs, Supplier<Outcome> task) {
        if (intervalMs.getAsLong() > 0) {
            var recurring = new Recurring(intervalMs, task);
            running.add(recurring);
            recurring.next = queue.schedule(firstMs, recurring);
        }
    }

    /// Ends all of them; a task may do so itself.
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
        private final ExponentialBackoff failed =
                new ExponentialBackoff(FAILED_FIRST_MS, FAILED_LAST_MS);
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
            long pauseMs = pauseMs(task.get());
            if (!isStopped) {
                next = queue.schedule(pauseMs, this);
            }
        }

        private long pauseMs(Outcome outcome) {
            if (outcome == Outcome.FAILED) {
                return Math.max(failed.onFailure(), intervalMs.getAsLong());
            }
            failed.onSuccess();
            return outcome == Outcome.MORE ? 0 : intervalMs.getAsLong();
        }
    }
}
