package dev.odradek.sim;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Queues and pools whose tasks all run on the caller's thread, one at a time, in virtual time. The
/// seed decides which ready owner runs next, and each queue keeps its own order. An exception from
/// a task propagates from the method that ran it. A task takes no time unless it blocks on a
/// [SimDevice].
///
/// Queues and pools created here belong to the test itself, or to its only node. A node that must
/// be able to crash independently needs its own [SimProcess].
public final class SimTasks implements Tasks {
    private static final long NANOS_PER_MS = 1_000_000;
    // A task that always submits another would keep time from advancing.
    private static final long STEPS_WITHOUT_TIME_MAX = 1_000_000;

    private final SimClock clock;
    private final RandomGenerator random;
    private final SimProcess own = new SimProcess(this);
    private final List<SimLane> ready = new ArrayList<>();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private final TaskRunner runner = new TaskRunner();
    private long timerSequence;
    private long steps;

    public SimTasks(SimClock clock, RandomGenerator random) {
        this.clock = clock;
        this.random = random;
    }

    @Override
    public TaskQueue queue(String name, int capacity) {
        return own.queue(name, capacity);
    }

    @Override
    public WorkerPool pool(String name, int threads) {
        return own.pool(name, threads);
    }

    /// Creates a separate process that shares this virtual time.
    public SimProcess process() {
        return new SimProcess(this);
    }

    /// Runs one task that is due.
    ///
    /// @return false if no task is due at the current virtual time
    public boolean runOne() {
        fireDueTimers();
        if (ready.isEmpty()) {
            return false;
        }
        run(ready.size() == 1 ? ready.getFirst() : ready.get(random.nextInt(ready.size())));
        return true;
    }

    /// Runs all tasks that are due, including those that they submit, without advancing time.
    public void runDue() {
        long startSteps = steps;
        while (runOne()) {
            Invariant.check(
                    steps - startSteps < STEPS_WITHOUT_TIME_MAX,
                    "tasks keep submitting tasks, so virtual time cannot advance");
        }
    }

    /// Runs until `durationMs` of virtual time have passed.
    public void runForMs(long durationMs) {
        long end = clock.nanoTime() + durationMs * NANOS_PER_MS;
        runDue();
        while (moveToNextTimer(end)) {
            runDue();
        }
        clock.moveTo(end);
        runDue();
    }

    /// Runs until `condition` holds, checking it after each task.
    ///
    /// @return false if it does not hold within `withinMs` of virtual time
    public boolean runUntil(BooleanSupplier condition, long withinMs) {
        long end = clock.nanoTime() + withinMs * NANOS_PER_MS;
        while (!condition.getAsBoolean()) {
            if (!runOne() && !moveToNextTimer(end)) {
                return false;
            }
        }
        return true;
    }

    /// Returns the number of tasks run so far.
    public long steps() {
        return steps;
    }

    /// Returns whether the caller runs in a task of the process.
    public boolean isInTaskOf(SimProcess process) {
        StartedTask task = runner.running();
        return task != null && task.lane.process.equals(process);
    }

    /// Ends the tasks that are still blocked, and their processes. A simulation that has slowed a
    /// [SimDevice] must call this last, or its threads leak.
    public void endBlockedTasks() {
        runner.close();
    }

    /// Schedules an event that belongs to no process.
    ///
    /// @param atNanos the monotonic time of the event, which must not be in the past
    void at(long atNanos, Runnable event) {
        timers.add(new Timer(atNanos, timerSequence++, null, event));
    }

    /// Runs the next task of a lane, or continues one that was blocked.
    void run(SimLane lane) {
        steps++;
        lane.process.countStep();
        runner.step(lane);
    }

    /// Blocks the running task until `isDone` returns true or `nanos` have passed. The task must be
    /// able to block. The code that makes `isDone` true must wake the task.
    ///
    /// @param nanos `Long.MAX_VALUE` for no limit
    void block(StartedTask task, BooleanSupplier isDone, long nanos) {
        long end = nanos == Long.MAX_VALUE ? nanos : clock.nanoTime() + nanos;
        if (end != Long.MAX_VALUE) {
            at(end, task::wake);
        }
        while (!isDone.getAsBoolean() && clock.nanoTime() < end) {
            task.sleep();
        }
    }

    /// Adds a lane to the ready list or removes it, according to its state.
    void update(SimLane lane) {
        boolean isReady = lane.isReady();
        if (isReady && lane.readyAt == SimLane.NOT_READY) {
            lane.readyAt = ready.size();
            ready.add(lane);
        } else if (!isReady && lane.readyAt != SimLane.NOT_READY) {
            SimLane last = ready.removeLast();
            if (last.readyAt != lane.readyAt) {
                ready.set(lane.readyAt, last);
                last.readyAt = lane.readyAt;
            }
            lane.readyAt = SimLane.NOT_READY;
        }
    }

    boolean isRunning(SimLane lane) {
        StartedTask task = runner.running();
        return task != null && task.lane.equals(lane) && !task.isDetached;
    }

    TaskRunner runner() {
        return runner;
    }

    RandomGenerator random() {
        return random;
    }

    SimClock clock() {
        return clock;
    }

    ScheduledTask schedule(SimQueue queue, long delayMs, Runnable task) {
        Invariant.check(delayMs >= 0, "negative delay of %d ms on queue %s", delayMs, queue.name());
        long delayNanos =
                delayMs > Long.MAX_VALUE / 4 / NANOS_PER_MS
                        ? Long.MAX_VALUE / 4
                        : delayMs * NANOS_PER_MS;
        var timer = new Timer(clock.nanoTime() + delayNanos, timerSequence++, queue, task);
        if (!queue.closed) {
            timers.add(timer);
        }
        return timer;
    }

    private void fireDueTimers() {
        while (true) {
            Timer first = timers.peek();
            if (first == null || first.deadlineNanos > clock.nanoTime()) {
                return;
            }
            timers.remove();
            first.fire();
        }
    }

    private boolean moveToNextTimer(long end) {
        Timer first = timers.peek();
        while (first != null && first.task == null) {
            timers.remove();
            first = timers.peek();
        }
        if (first == null || first.deadlineNanos > end) {
            return false;
        }
        clock.moveTo(Math.max(clock.nanoTime(), first.deadlineNanos));
        return true;
    }

    private static final class Timer implements ScheduledTask, Comparable<Timer> {
        private final long deadlineNanos;
        private final long number;
        // Null for an event that belongs to no process.
        private final @Nullable SimQueue queue;
        private @Nullable Runnable task;

        Timer(long deadlineNanos, long number, @Nullable SimQueue queue, Runnable task) {
            this.deadlineNanos = deadlineNanos;
            this.number = number;
            this.queue = queue;
            this.task = task;
        }

        void fire() {
            if (task == null) {
                return;
            }
            if (queue == null) {
                run();
            } else {
                queue.addTimer(this::run);
            }
        }

        private void run() {
            Runnable due = task;
            task = null;
            if (due != null) {
                due.run();
            }
        }

        @Override
        public void cancel() {
            task = null;
        }

        @Override
        public int compareTo(Timer other) {
            int byDeadline = Long.compare(deadlineNanos, other.deadlineNanos);
            return byDeadline != 0 ? byDeadline : Long.compare(number, other.number);
        }
    }
}
