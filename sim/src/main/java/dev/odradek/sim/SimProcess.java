package dev.odradek.sim;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// The threads of one of several processes under the same [SimTasks]. They pause together and end
/// together, in the middle of whatever they are doing.
public final class SimProcess implements Tasks {
    private final SimTasks scheduler;
    private final List<SimLane> lanes = new ArrayList<>();
    private boolean paused;
    private boolean ended;
    private boolean mayBlock;
    private long steps;

    SimProcess(SimTasks scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public TaskQueue queue(String name, int capacity) {
        var queue = new SimQueue(this, name, capacity);
        add(queue);
        return queue;
    }

    @Override
    public WorkerPool pool(String name, int threads) {
        var pool = new SimPool(this, name, threads);
        add(pool);
        return pool;
    }

    /// Creates an event loop: a queue that runs detached calls, and whose other tasks must not
    /// block.
    public TaskQueue loop(String name) {
        var loop = new SimLoop(this, name);
        add(loop);
        return loop;
    }

    /// Blocks the current task in virtual time, as a call to an external service does. Only workers
    /// of a pool may do this, after [SimMachine#allowBlocking].
    ///
    /// @throws NodeCrashed if the process has ended, or ends meanwhile
    public void waitForService(long durationMs) {
        if (ended) {
            throw new NodeCrashed("calling a service");
        }
        StartedTask task = Objects.requireNonNull(scheduler.runner().running(), "not in a task");
        if (task.lane instanceof SimPool && task.canBlock()) {
            scheduler.block(task, () -> false, TimeUnit.MILLISECONDS.toNanos(durationMs));
        } else {
            scheduler
                    .runner()
                    .report(
                            new ViolationException(
                                    SimLoop.LOOPS_NEVER_WAIT,
                                    "%s waits for an external service",
                                    task.lane.name()));
        }
    }

    private void add(SimLane lane) {
        if (ended) {
            lane.closed = true;
        } else {
            lanes.add(lane);
        }
    }

    /// Pauses all threads between two tasks, like SIGSTOP or a long GC pause. Time keeps advancing.
    public void pause() {
        setPaused(true);
    }

    /// Resumes all threads. Timers that became due during the pause fire now.
    public void resume() {
        setPaused(false);
    }

    private void setPaused(boolean now) {
        paused = now;
        lanes.forEach(scheduler::update);
    }

    /// Ends all threads and discards pending tasks. The process may be ended from one of its own
    /// tasks. That task can no longer submit work to the process, and anything it throws is
    /// ignored.
    public void end() {
        ended = true;
        for (SimLane lane : lanes) {
            lane.drop();
            scheduler.update(lane);
        }
        lanes.clear();
        if (mayBlock) {
            scheduler.runner().blockedIn(this).forEach(StartedTask::wake);
        }
    }

    /// Runs subsequent tasks on threads that can block, which adds a small cost per task.
    void allowBlocking() {
        mayBlock = true;
    }

    boolean mayBlock() {
        return mayBlock;
    }

    /// Returns the number of steps that this process has run. Its state changes only in a step.
    public long steps() {
        return steps;
    }

    void countStep() {
        steps++;
    }

    public boolean isPaused() {
        return paused;
    }

    public boolean hasEnded() {
        return ended;
    }

    boolean runs() {
        return !paused && !ended;
    }

    SimTasks scheduler() {
        return scheduler;
    }
}
