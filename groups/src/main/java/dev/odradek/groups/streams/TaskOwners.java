package dev.odradek.groups.streams;

import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoMap;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tracks which Streams clients own each task, whether assigned or pending revocation. The threads
/// of one client share a state directory, so only one of them may own a given task, in whatever
/// role.
final class TaskOwners {
    private final UndoMap<TaskId, String> active;
    private final UndoMap<TaskId, Set<String>> standby;
    private final UndoMap<TaskId, Set<String>> warmup;

    TaskOwners(UndoLog undo) {
        active = new UndoMap<>(undo);
        standby = new UndoMap<>(undo);
        warmup = new UndoMap<>(undo);
    }

    /// Updates the owners when a member joins, leaves or changes.
    void onMemberChanged(@Nullable StreamsMember before, @Nullable StreamsMember now) {
        if (before != null) {
            release(before.current().assigned(), before.processId());
            release(before.current().revoking(), before.processId());
        }
        if (now != null) {
            addOwner(now.current().assigned(), now.processId());
            addOwner(now.current().revoking(), now.processId());
        }
    }

    private void addOwner(AssignedTasks tasks, String processId) {
        tasks.active().keySet().forEach(task -> active.put(task, processId));
        tasks.standby().forEach(task -> add(standby, task, processId));
        tasks.warmup().forEach(task -> add(warmup, task, processId));
    }

    private void release(AssignedTasks tasks, String processId) {
        for (TaskId task : tasks.active().keySet()) {
            if (processId.equals(active.get(task))) {
                active.remove(task);
            }
        }
        tasks.standby().forEach(task -> remove(standby, task, processId));
        tasks.warmup().forEach(task -> remove(warmup, task, processId));
    }

    private static void add(UndoMap<TaskId, Set<String>> owners, TaskId task, String processId) {
        var now = new HashSet<>(of(owners, task));
        now.add(processId);
        owners.put(task, now);
    }

    private static void remove(UndoMap<TaskId, Set<String>> owners, TaskId task, String processId) {
        var now = new HashSet<>(of(owners, task));
        now.remove(processId);
        if (now.isEmpty()) {
            owners.remove(task);
        } else {
            owners.put(task, now);
        }
    }

    private static Set<String> of(UndoMap<TaskId, Set<String>> owners, TaskId task) {
        Set<String> known = owners.get(task);
        return known == null ? Set.of() : known;
    }

    /// Returns whether any client owns the task as an active task.
    boolean isActive(TaskId task) {
        return active.contains(task);
    }

    /// Returns whether a Streams client owns the task as an active task.
    boolean isActiveIn(String processId, TaskId task) {
        return processId.equals(active.get(task));
    }

    /// Returns whether a Streams client owns the task in a role in which `own` does not contain it.
    ///
    /// @param own the assigned tasks of one of the client's threads
    boolean hasBeyond(String processId, TaskId task, AssignedTasks own) {
        return (isActiveIn(processId, task) && !own.active().containsKey(task))
                || (of(standby, task).contains(processId) && !own.standby().contains(task))
                || (of(warmup, task).contains(processId) && !own.warmup().contains(task));
    }
}
