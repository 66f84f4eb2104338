package dev.odradek.base.check;

import java.util.ArrayList;
import java.util.List;

/// The locks and open readers of each thread, which it must release before its task ends. Tests and
/// simulations check that after every task. On a real node, [#acquired] and [#released] only read a
/// static field.
public final class TaskResources {
    // In the order of acquisition.
    private static final ThreadLocal<List<Object>> HELD = ThreadLocal.withInitial(ArrayList::new);

    // Not volatile, because a thread that is checked has written it itself.
    private static boolean isTracked;

    private TaskResources() {}

    /// Has no effect if the current thread already holds the resource.
    public static void acquired(Object resource) {
        if (isTracked) {
            List<Object> held = HELD.get();
            if (!held.contains(resource)) {
                held.add(resource);
            }
        }
    }

    /// Also called for a resource that is meant to outlive the task. Has no effect unless the
    /// current thread holds the resource.
    public static void released(Object resource) {
        if (isTracked) {
            HELD.get().remove(resource);
        }
    }

    /// Begins a task of the current thread, which may be nested in another.
    ///
    /// @return the argument for [#endTask]
    public static int beginTask() {
        isTracked = true;
        return HELD.get().size();
    }

    /// Returns and forgets the resources that the task has acquired but not released.
    public static List<Object> endTask(int heldBefore) {
        List<Object> held = HELD.get();
        if (held.size() <= heldBefore) {
            return List.of();
        }
        List<Object> added = held.subList(heldBefore, held.size());
        List<Object> leaked = List.copyOf(added);
        added.clear();
        return leaked;
    }
}
