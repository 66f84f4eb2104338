package dev.odradek.groups.streams;

import dev.odradek.groups.shard.UndoLog;
import dev.odradek.groups.shard.UndoMap;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tracks which Streams clients own each task, whether assigned or pending revocation. The threads
/// of one client share a state directory, so only one of them may own a given task, in whatever
/// role.
///
/// A task lists one process ID per owning member. While a shard loads, compaction can remove the
/// record that released a task, so its old and new owner overlap until the old one's next record.
final class TaskOwners {
    private final UndoMap<TaskId, List<String>> active;
    private final UndoMap<TaskId, List<String>> standby;
    private final UndoMap<TaskId, List<String>> warmup;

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
        tasks.active().keySet().forEach(task -> add(active, task, processId));
        tasks.standby().forEach(task -> add(standby, task, processId));
        tasks.warmup().forEach(task -> add(warmup, task, processId));
    }

    private void release(AssignedTasks tasks, String processId) {
        tasks.active().keySet().forEach(task -> remove(active, task, processId));
        tasks.standby().forEach(task -> remove(standby, task, processId));
        tasks.warmup().forEach(task -> remove(warmup, task, processId));
    }

    private static void add(UndoMap<TaskId, List<String>> owners, TaskId task, String processId) {
        var now = new ArrayList<>(of(owners, task));
        now.add(processId);
        owners.put(task, now);
    }

    private static void remove(
            UndoMap<TaskId, List<String>> owners, TaskId task, String processId) {
        var now = new ArrayList<>(of(owners, task));
        now.remove(processId);
        if (now.isEmpty()) {
            owners.remove(task);
        } else {
            owners.put(task, now);
        }
    }

    private static List<String> of(UndoMap<TaskId, List<String>> owners, TaskId task) {
        List<String> known = owners.get(task);
        return known == null ? List.of() : known;
    }

    /// Returns whether any client owns the task as an active task.
    boolean isActive(TaskId task) {
        return active.contains(task);
    }

    /// Returns whether a Streams client owns the task as an active task.
    boolean isActiveIn(String processId, TaskId task) {
        return isActive(task) && of(active, task).getLast().equals(processId);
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
