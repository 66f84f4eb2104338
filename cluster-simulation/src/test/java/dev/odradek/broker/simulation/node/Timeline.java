package dev.odradek.broker.simulation.node;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.sim.ViolationException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Advances the virtual time of a run, checks invariants after each step, and ends the run at the
/// first failure that a node reports.
public final class Timeline {
    public static final NamedInvariant PROGRESS = NamedInvariant.of("ProgressWhenHealed");

    private final SimTasks tasks;
    private final SimClock clock;
    private final TaskQueue queue;
    private final long timeoutMs;
    private final List<Runnable> inspections = new ArrayList<>();
    private @Nullable Throwable failure;
    private boolean hasTimedOut;

    /// @param queue a queue that belongs to no node
    /// @param timeoutMs the limit of each wait for progress
    public Timeline(SimTasks tasks, SimClock clock, TaskQueue queue, long timeoutMs) {
        this.tasks = tasks;
        this.clock = clock;
        this.queue = queue;
        this.timeoutMs = timeoutMs;
    }

    public void afterEachStep(Runnable inspection) {
        inspections.add(inspection);
    }

    public void endInspections() {
        inspections.clear();
    }

    /// Ends the run after the current step.
    public void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    /// Repeats a check that is too expensive for every step until it passes, or time is up.
    public void awaitPassing(long intervalMs, Runnable check) {
        awaitPassing(intervalMs, () -> 0, check);
    }

    /// @param progressMs the time of the latest progress, at which the timeout starts again
    public void awaitPassing(long intervalMs, LongSupplier progressMs, Runnable check) {
        long startMs = clock.monotonicMs();
        while (true) {
            runFor(intervalMs);
            try {
                check.run();
                return;
            } catch (ViolationException notYet) {
                if (clock.monotonicMs() >= Math.max(startMs, progressMs.getAsLong()) + timeoutMs) {
                    hasTimedOut = true;
                    throw notYet;
                }
            }
        }
    }

    /// Whether [#awaitPassing] has given up.
    public boolean hasTimedOut() {
        return hasTimedOut;
    }

    public void await(BooleanSupplier condition, String goal) {
        ViolationException.check(
                runUntil(condition, timeoutMs),
                PROGRESS,
                "timed out after %d ms waiting until %s",
                timeoutMs,
                goal);
    }

    public void runFor(long durationMs) {
        long endMs = clock.monotonicMs() + durationMs;
        queue.schedule(durationMs, () -> {});
        runUntil(() -> clock.monotonicMs() >= endMs, durationMs);
    }

    public boolean runUntil(BooleanSupplier condition, long withinMs) {
        boolean met =
                tasks.runUntil(
                        () -> {
                            inspections.forEach(Runnable::run);
                            return failure != null || condition.getAsBoolean();
                        },
                        withinMs);
        checkNoFailure();
        return met;
    }

    /// Throws the first failure that a node has reported.
    void checkNoFailure() {
        if (failure instanceof ViolationException violation) {
            throw violation;
        }
        if (failure != null) {
            throw new IllegalStateException(failure);
        }
    }
}
