package dev.odradek.base.task;

import dev.odradek.base.check.Invariant;

/// A single-writer queue. Its tasks and timers run one at a time in submission order, and only they
/// access the state that the queue owns. The thread that runs them is called the queue's owner.
/// Event loops are task queues too.
public interface TaskQueue extends TaskExecutor, AutoCloseable {
    String name();

    /// Submits a task, from any thread.
    ///
    /// @return false if the queue is full or closed, which the caller must handle
    boolean offer(Runnable task);

    /// Submits a task regardless of the queue's capacity. Intended for completions of work that
    /// this queue itself started.
    ///
    /// @throws QueueClosedException if the queue is closed
    @Override
    void execute(Runnable task);

    /// Runs `task` on this queue after `delayMs`, which is at least 0. May be called from any
    /// thread. The task never runs after the queue is closed.
    ScheduledTask schedule(long delayMs, Runnable task);

    /// Runs a call that may block, and then completes it on this queue. Must be called on this
    /// queue.
    ///
    /// An event loop runs the call on its own thread after the current iteration. If the call does
    /// not return within 20 to 40 ms, the event loop continues on another thread. Any other queue
    /// runs the call at once and waits for it.
    default void runDetached(BlockingCall call) {
        call.run();
        call.complete();
    }

    /// Whether the current thread is the one that runs this queue's tasks.
    boolean isOwner();

    /// @throws dev.odradek.base.check.BrokenInvariantException if the caller is not the owner
    default void checkOwner() {
        if (!isOwner()) {
            Invariant.check(
                    false, "called from %s, owner is %s", Thread.currentThread().getName(), name());
        }
    }

    /// Runs the tasks already submitted, discards timers, and waits for the owner thread to exit.
    /// Must not be called by the owner.
    @Override
    void close();
}
