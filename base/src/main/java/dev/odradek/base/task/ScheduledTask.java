package dev.odradek.base.task;

/// A handle to a scheduled task, which may already have run.
public interface ScheduledTask {
    /// Cancels the task; does nothing if it has already run. May be called from any thread. If the
    /// caller is not on the task's queue, a task that is about to run may still run.
    void cancel();
}
