package dev.odradek.sim;

import dev.odradek.base.check.TaskResources;
import java.util.List;

/// Fails a simulated task that ends with one of its [TaskResources] still held.
final class LeakCheck {
    /// The invariant that a task releases its locks and closes its readers, and that a process
    /// closes its files before it exits.
    static final NamedInvariant NOTHING_LEAKS = NamedInvariant.of("NothingLeaks");

    private LeakCheck() {}

    /// Runs a task of a lane. A task that throws is not checked, because its failure says more.
    static void run(SimLane lane, Runnable task) {
        int heldBefore = TaskResources.beginTask();
        List<Object> leaked;
        try {
            task.run();
        } finally {
            leaked = TaskResources.endTask(heldBefore);
        }
        check(lane.name(), leaked);
    }

    static void check(String owner, List<?> leaked) {
        if (!leaked.isEmpty()) {
            throw new ViolationException(NOTHING_LEAKS, "%s has not released %s", owner, leaked);
        }
    }
}
