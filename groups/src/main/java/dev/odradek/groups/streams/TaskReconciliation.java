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
    private final TaskSet target;
    private final @Nullable TaskSet owned;
    private boolean isComplete = true;

    /// @param owned the tasks that the member reports as owned, or null if not reported
    TaskReconciliation(
            TaskOwners owners,
            StreamsMember member,
            int targetEpoch,
            TaskSet target,
            @Nullable TaskSet owned) {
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
        AssignedTasks previous = member.current().assigned();
        var keptActive = new HashMap<>(previous.active());
        keptActive.keySet().retainAll(target.active());
        var kept =
                new AssignedTasks(
                        keptActive,
                        intersection(previous.standby(), target.standby()),
                        intersection(previous.warmup(), target.warmup()));
        var revokedActive = new HashMap<>(previous.active());
        revokedActive.keySet().removeAll(target.active());
        var revoked =
                new AssignedTasks(
                        revokedActive,
                        without(previous.standby(), target.standby()),
                        without(previous.warmup(), target.warmup()));
        if (!revoked.isEmpty() && (owned == null || owned.hasAnyOf(revoked))) {
            return next(epoch, MemberState.UNREVOKED_TASKS, kept, revoked);
        }
        AssignedTasks all = withNewTasks(kept);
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
    private AssignedTasks withNewTasks(AssignedTasks kept) {
        String processId = member.processId();
        var active = new HashMap<>(kept.active());
        for (TaskId task :
                retainAvailable(
                        without(target.active(), kept.active().keySet()),
                        task ->
                                !owners.isActive(task)
                                        && !owners.hasStandbyOrWarmup(processId, task))) {
            active.put(task, targetEpoch);
        }
        return new AssignedTasks(
                active,
                withAvailable(kept.standby(), target.standby(), processId),
                withAvailable(kept.warmup(), target.warmup(), processId));
    }

    private Set<TaskId> withAvailable(Set<TaskId> kept, Set<TaskId> targetTasks, String processId) {
        Set<TaskId> all =
                retainAvailable(without(targetTasks, kept), task -> !owners.has(processId, task));
        all.addAll(kept);
        return all;
    }

    private Set<TaskId> retainAvailable(Set<TaskId> tasks, Predicate<TaskId> isAvailable) {
        isComplete &= !tasks.retainAll(tasks.stream().filter(isAvailable).toList());
        return tasks;
    }

    private static Set<TaskId> intersection(Set<TaskId> some, Set<TaskId> others) {
        var intersection = new HashSet<>(some);
        intersection.retainAll(others);
        return intersection;
    }

    private static Set<TaskId> without(Set<TaskId> some, Set<TaskId> others) {
        var rest = new HashSet<>(some);
        rest.removeAll(others);
        return rest;
    }
}
