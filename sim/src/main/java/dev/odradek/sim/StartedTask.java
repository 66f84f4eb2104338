package dev.odradek.sim;

import org.jspecify.annotations.Nullable;

/// A task that has started and not finished.
final class StartedTask {
    final SimLane lane;
    // Null if the task runs on the simulation's own stack, where it cannot block.
    final @Nullable SteppedThread thread;
    // Whether the task counts against the threads of its lane. False once a detached call is
    // overdue.
    boolean occupiesLane;
    // Whether the task is inside a detached call of an event loop.
    boolean isDetached;
    // Whether the task is waiting for a wake-up by the simulation.
    boolean isAsleep;
    @Nullable Throwable failure;

    StartedTask(SimLane lane, @Nullable SteppedThread thread) {
        this.lane = lane;
        this.thread = thread;
    }

    boolean canBlock() {
        return thread != null;
    }

    /// Returns whether the task occupies an event loop, so that all its connections wait.
    boolean ownsLoop() {
        return lane instanceof SimLoop && !isDetached;
    }

    /// Blocks until [#wake]. The wake-up may be spurious, so the caller must check its condition
    /// again.
    ///
    /// @throws NodeCrashed if the task's process has ended
    void sleep() {
        if (thread != null && !lane.process.hasEnded()) {
            isAsleep = true;
            thread.pause();
        }
        if (lane.process.hasEnded()) {
            throw new NodeCrashed("blocked on " + lane.name());
        }
    }

    void wake() {
        if (isAsleep) {
            isAsleep = false;
            lane.addWoken(this);
        }
    }
}
