package dev.odradek.sim;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.check.TaskLock;
import dev.odradek.base.logging.RateLimitedLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs tasks and tracks those that are blocked.
///
/// A task of a process that may block runs on a [SteppedThread]. It stops in the middle of a disk
/// call with all its locks held, and other tasks run in the meantime. Tasks that need one of these
/// locks stop too. Only one task runs at any moment, so the run stays deterministic.
final class TaskRunner {
    // Static monitors that simulations on other threads of the JVM hold as well.
    private static final List<String> SHARED_CLASSES =
            List.of(RateLimitedLog.class.getPackageName() + ".");
    private static final List<String> SIMULATED_PACKAGES =
            List.of("dev.odradek.", "com.github.benmanes.caffeine.");
    private static final List<String> LOCK_PACKAGES =
            List.of(
                    "java.lang.VirtualThread",
                    "java.lang.System",
                    "jdk.internal.",
                    TaskLock.class.getName(),
                    "java.util.concurrent.");

    private final ArrayDeque<SteppedThread> idle = new ArrayDeque<>();
    private final List<StartedTask> blocked = new ArrayList<>();
    // The blocked tasks that wait for a lock, with the location of the wait.
    private final Map<StartedTask, StackTraceElement> lockWaiters = new LinkedHashMap<>();
    private @Nullable StartedTask running;
    private @Nullable ViolationException violation;

    @Nullable StartedTask running() {
        return running;
    }

    /// Fails the simulation after this step, even if the running task catches exceptions.
    void report(ViolationException found) {
        if (violation == null) {
            violation = found;
        }
    }

    /// Resumes a blocked task of the lane, or starts its next task. Exceptions are ignored if the
    /// process has ended, even if it ended during this task.
    void step(SimLane lane) {
        boolean isOutermost = running == null;
        StartedTask woken = isOutermost ? lane.takeWoken() : null;
        if (woken != null) {
            proceed(woken, requireNonNull(woken.thread)::resume);
            continueLockWaiters(lane.process);
        } else if (isOutermost && lane.process.mayBlock()) {
            startOnThread(lane);
        } else {
            runHere(lane);
        }
        if (isOutermost && violation != null) {
            ViolationException found = violation;
            violation = null;
            throw found;
        }
    }

    private void runHere(SimLane lane) {
        StartedTask before = running;
        Runnable work = lane.takeTask();
        lane.update();
        running = new StartedTask(lane, null);
        try {
            LeakCheck.run(lane, work);
        } catch (VirtualMachineError e) {
            throw e;
        } catch (Throwable e) {
            // The caller may be another task of the ended process, which must unwind as well.
            if (!lane.process.hasEnded() || before != null) {
                throw e;
            }
        } finally {
            running = before;
        }
    }

    private void startOnThread(SimLane lane) {
        SteppedThread thread = idle.isEmpty() ? new SteppedThread() : idle.pop();
        var task = new StartedTask(lane, thread);
        Runnable work = lane.takeTask();
        lane.occupy(task);
        blocked.add(task);
        Runnable guarded =
                () -> {
                    try {
                        LeakCheck.run(lane, work);
                    } catch (Throwable e) {
                        task.failure = e;
                    }
                };
        proceed(task, () -> thread.start(guarded));
    }

    /// Runs a task until it finishes, sleeps, or needs a lock of a blocked task.
    private void proceed(StartedTask task, Runnable advance) {
        SteppedThread thread = requireNonNull(task.thread);
        running = task;
        try {
            advance.run();
            while (!thread.isPaused()) {
                if (waitsForBlockedTask(task, thread)) {
                    return;
                }
                thread.advance();
            }
        } finally {
            running = null;
        }
        lockWaiters.remove(task);
        if (!thread.hasTask()) {
            idle.push(thread);
            finish(task);
        }
    }

    private void finish(StartedTask task) {
        blocked.remove(task);
        task.lane.vacate(task);
        Throwable failure = task.failure;
        if (failure instanceof VirtualMachineError error) {
            throw error;
        }
        if (failure != null && !task.lane.process.hasEnded()) {
            switch (failure) {
                case RuntimeException exception -> throw exception;
                case Error error -> throw error;
                default -> throw new IllegalStateException(failure);
            }
        }
    }

    /// Returns whether the task needs a lock that another task holds. It may instead be waiting
    /// briefly for a real thread, for example to log, which takes no virtual time.
    private boolean waitsForBlockedTask(StartedTask task, SteppedThread thread) {
        if (!thread.waitsForLock() || blockedIn(task.lane.process).size() < 2) {
            return false;
        }
        StackTraceElement[] stack = thread.stack();
        StackTraceElement caller =
                Arrays.stream(stack)
                        .filter(frame -> !isIn(frame, LOCK_PACKAGES))
                        .findFirst()
                        .orElseThrow();
        if (!isIn(caller, SIMULATED_PACKAGES) || isIn(caller, SHARED_CLASSES)) {
            return false;
        }
        lockWaiters.put(task, caller);
        if (task.ownsLoop() && !task.lane.process.hasEnded()) {
            reportLockWait(task, caller, stack);
        }
        return true;
    }

    private void reportLockWait(StartedTask task, StackTraceElement at, StackTraceElement[] stack) {
        var found =
                new ViolationException(
                        SimLoop.LOOPS_NEVER_WAIT,
                        "%s waits at %s for a lock that is held during disk I/O",
                        task.lane.name(),
                        at);
        found.setStackTrace(stack);
        for (StartedTask other : blockedIn(task.lane.process)) {
            if (!other.equals(task)) {
                var holder = new Exception("Blocked on " + other.lane.name());
                holder.setStackTrace(requireNonNull(other.thread).stack());
                found.addSuppressed(holder);
            }
        }
        report(found);
    }

    private static boolean isIn(StackTraceElement frame, List<String> prefixes) {
        return prefixes.stream().anyMatch(frame.getClassName()::startsWith);
    }

    /// @param resumed a process in which a blocked task has run and may have released locks
    private void continueLockWaiters(SimProcess resumed) {
        boolean hasMoved = !lockWaiters.isEmpty();
        while (hasMoved) {
            hasMoved = false;
            for (StartedTask task : List.copyOf(lockWaiters.keySet())) {
                SteppedThread thread = requireNonNull(task.thread);
                if (task.lane.process.equals(resumed)
                        && (thread.retryMonitor() || thread.canAdvance())) {
                    StackTraceElement before = lockWaiters.get(task);
                    proceed(task, thread::advance);
                    hasMoved |= !requireNonNull(before).equals(lockWaiters.get(task));
                }
            }
        }
    }

    List<StartedTask> blockedIn(SimProcess process) {
        return blocked.stream().filter(task -> task.lane.process.equals(process)).toList();
    }

    /// Ends the processes that have blocked tasks, and then all threads.
    void close() {
        for (StartedTask task : List.copyOf(blocked)) {
            task.lane.process.end();
        }
        for (StartedTask task : List.copyOf(blocked)) {
            while (task.lane.hasWoken()) {
                violation = null;
                step(task.lane);
            }
        }
        idle.forEach(SteppedThread::end);
        idle.clear();
    }
}
