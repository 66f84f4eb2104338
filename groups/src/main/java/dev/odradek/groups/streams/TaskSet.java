package dev.odradek.groups.streams;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/// The tasks of one member, by role.
///
/// @param active the tasks that the member runs
/// @param standby the tasks whose state the member replicates
/// @param warmup the tasks whose state the member restores in order to run them soon
public record TaskSet(Set<TaskId> active, Set<TaskId> standby, Set<TaskId> warmup) {
    static final TaskSet NONE = new TaskSet(Set.of(), Set.of(), Set.of());

    public TaskSet {
        active = sorted(active);
        standby = sorted(standby);
        warmup = sorted(warmup);
    }

    static Set<TaskId> sorted(Set<TaskId> tasks) {
        return Collections.unmodifiableSet(new TreeSet<>(tasks));
    }

    boolean isEmpty() {
        return active.isEmpty() && standby.isEmpty() && warmup.isEmpty();
    }

    /// Returns whether any task is also in `other`, in the same role.
    boolean hasAnyOf(AssignedTasks other) {
        return !Collections.disjoint(active, other.active().keySet())
                || !Collections.disjoint(standby, other.standby())
                || !Collections.disjoint(warmup, other.warmup());
    }

    /// Returns whether all tasks are also in `other`, in the same role.
    boolean isSubsetOf(AssignedTasks other) {
        return other.active().keySet().containsAll(active)
                && other.standby().containsAll(standby)
                && other.warmup().containsAll(warmup);
    }
}
