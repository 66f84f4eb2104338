package dev.odradek.base.task;

/// Runs tasks until it is closed: a [TaskQueue] or a [WorkerPool].
@FunctionalInterface
public interface TaskExecutor {
    /// Submits a task, from any thread.
    ///
    /// @throws QueueClosedException if this executor is closed
    void execute(Runnable task);

    /// Like [#execute], for a caller that may race with the shutdown of the node. Unlike
    /// [TaskQueue#offer], it does not reject a task because a queue is full.
    ///
    /// @return false if this executor is closed; the task then never runs
    default boolean tryExecute(Runnable task) {
        try {
            execute(task);
            return true;
        } catch (QueueClosedException _) {
            return false;
        }
    }
}
