package dev.odradek.groups.streams;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The tasks that a member owns.
///
/// @param active the active tasks, with the member epoch in which each was assigned
record AssignedTasks(Map<TaskId, Integer> active, Set<TaskId> standby, Set<TaskId> warmup) {
    static final AssignedTasks NONE = new AssignedTasks(Map.of(), Set.of(), Set.of());

    AssignedTasks {
        active = Collections.unmodifiableMap(new TreeMap<>(active));
        standby = TaskSet.sorted(standby);
        warmup = TaskSet.sorted(warmup);
    }

    TaskSet tasks() {
        return new TaskSet(active.keySet(), standby, warmup);
    }

    boolean isEmpty() {
        return active.isEmpty() && standby.isEmpty() && warmup.isEmpty();
    }
}
