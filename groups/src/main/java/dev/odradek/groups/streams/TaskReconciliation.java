package dev.odradek.groups.streams;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Computes one step of a member toward the target assignment. The member must revoke the tasks
/// that it loses before it moves to the new epoch. It never receives a task that another member
/// still runs, or that its own Streams client still owns in another role.
///
/// Source: KIP-1071; Kafka 4.3.1 streams.CurrentAssignmentBuilder.
final class TaskReconciliation {
    private final TaskOwners owners;
    private final StreamsMember member;
    private final int targetEpoch;
    private final Tasks target;
    private final @Nullable Tasks owned;
    private boolean isComplete = true;

    /// @param owned the tasks that the member reports as owned, or null if not reported
    TaskReconciliation(
            TaskOwners owners,
            StreamsMember member,
            int targetEpoch,
            Tasks target,
            @Nullable Tasks owned) {
        this.owners = owners;
        this.member = member;
        this.targetEpoch = targetEpoch;
        this.target = target;
        this.owned = owned;
    }

    CurrentTasks next() {
        CurrentTasks current = member.current();
        return switch (current.state()) {
            case STABLE -> current.epoch() == targetEpoch ? current : advanceFrom(current.epoch());
            case UNREVOKED_TASKS ->
                    owned == null || owned.hasAnyOf(current.revoking())
                            ? current
                            : advanceFrom(current.epoch() + 1);
            case UNRELEASED_TASKS -> advanceFrom(current.epoch());
            case UNKNOWN -> advanceFrom(targetEpoch);
        };
    }

    /// @param epoch the epoch that the member keeps while it has tasks to revoke
    private CurrentTasks advanceFrom(int epoch) {
        AssignedTasks had = member.current().assigned();
        var keptActive = new HashMap<>(had.active());
        keptActive.keySet().retainAll(target.active());
        var kept =
                new AssignedTasks(
                        keptActive,
                        both(had.standby(), target.standby()),
                        both(had.warmup(), target.warmup()));
        var revokedActive = new HashMap<>(had.active());
        revokedActive.keySet().removeAll(target.active());
        var revoked =
                new AssignedTasks(
                        revokedActive,
                        without(had.standby(), target.standby()),
                        without(had.warmup(), target.warmup()));
        if (!revoked.isEmpty() && (owned == null || owned.hasAnyOf(revoked))) {
            return next(epoch, MemberState.UNREVOKED_TASKS, kept, revoked);
        }
        AssignedTasks all = withNew(kept);
        return next(
                targetEpoch,
                isComplete ? MemberState.STABLE : MemberState.UNRELEASED_TASKS,
                all,
                AssignedTasks.NONE);
    }

    private CurrentTasks next(
            int epoch, MemberState state, AssignedTasks assigned, AssignedTasks revoking) {
        return new CurrentTasks(epoch, member.epoch(), state, assigned, revoking);
    }

    /// Adds the target tasks that have no conflicting owner.
    private AssignedTasks withNew(AssignedTasks kept) {
        String processId = member.processId();
        var active = new HashMap<>(kept.active());
        for (TaskId task :
                free(
                        without(target.active(), kept.active().keySet()),
                        task -> !owners.isActive(task) && !owners.hasCopy(processId, task))) {
            active.put(task, targetEpoch);
        }
        return new AssignedTasks(
                active,
                withFree(kept.standby(), target.standby(), processId),
                withFree(kept.warmup(), target.warmup(), processId));
    }

    private Set<TaskId> withFree(Set<TaskId> kept, Set<TaskId> wanted, String processId) {
        Set<TaskId> all = free(without(wanted, kept), task -> !owners.has(processId, task));
        all.addAll(kept);
        return all;
    }

    private Set<TaskId> free(Set<TaskId> tasks, Predicate<TaskId> isFree) {
        isComplete &= !tasks.retainAll(tasks.stream().filter(isFree).toList());
        return tasks;
    }

    private static Set<TaskId> both(Set<TaskId> some, Set<TaskId> others) {
        var both = new HashSet<>(some);
        both.retainAll(others);
        return both;
    }

    private static Set<TaskId> without(Set<TaskId> some, Set<TaskId> others) {
        var rest = new HashSet<>(some);
        rest.removeAll(others);
        return rest;
    }
}
