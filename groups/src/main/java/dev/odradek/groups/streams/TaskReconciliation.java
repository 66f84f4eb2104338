package dev.odradek.groups.streams;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Computes one step of a member toward the target assignment. The member must revoke the tasks
/// that it loses before it moves to the new epoch. It never receives a task that another member
/// still runs, or that another thread of its Streams client still owns in any role.
///
/// A task that stays with the member in another role is not closed in between, so that the member
/// keeps its state in memory:
///
/// - An active task becomes a standby in the same step in which it is revoked.
/// - A standby becomes a warm-up task, or the reverse, without a revocation.
/// - A standby or warm-up task keeps that role until the member can run it.
///
/// Source: KIP-1071; Kafka 4.4.0 streams.CurrentAssignmentBuilder.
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
        TaskSet previous = member.current().assigned().tasks();
        TaskSet available = available(previous);
        // The replicas that the member keeps even while it has other tasks to revoke.
        Set<TaskId> standby =
                union(
                        intersection(previous.standby(), union(target.standby(), target.active())),
                        intersection(
                                available.standby(), union(previous.active(), previous.warmup())));
        Set<TaskId> warmup =
                union(
                        intersection(previous.warmup(), union(target.warmup(), target.active())),
                        intersection(available.warmup(), previous.standby()));
        Set<TaskId> replicas = union(standby, warmup);
        var active = new HashMap<>(member.current().assigned().active());
        var revokedActive = new HashMap<>(active);
        active.keySet().retainAll(target.active());
        revokedActive.keySet().removeAll(target.active());
        var revoked =
                new AssignedTasks(
                        revokedActive,
                        without(previous.standby(), replicas),
                        without(previous.warmup(), replicas));
        if (!revoked.isEmpty() && (owned == null || owned.hasAnyOf(revoked))) {
            return next(
                    epoch,
                    StreamsMemberState.UNREVOKED_TASKS,
                    new AssignedTasks(active, standby, warmup),
                    revoked);
        }
        available.active().forEach(task -> active.put(task, targetEpoch));
        return next(
                targetEpoch,
                isComplete ? StreamsMemberState.STABLE : StreamsMemberState.UNRELEASED_TASKS,
                new AssignedTasks(
                        active,
                        without(union(standby, available.standby()), available.active()),
                        without(union(warmup, available.warmup()), available.active())),
                AssignedTasks.NONE);
    }

    private CurrentTasks next(
            int epoch, StreamsMemberState state, AssignedTasks assigned, AssignedTasks revoking) {
        return new CurrentTasks(epoch, member.epoch(), state, assigned, revoking);
    }

    /// Returns the target tasks that the member does not have in their target role yet, and that
    /// have no conflicting owner.
    private TaskSet available(TaskSet previous) {
        return new TaskSet(
                retainAvailable(
                        without(target.active(), previous.active()),
                        task -> !owners.isActive(task) && !isHeldByAnotherThread(task)),
                retainAvailable(
                        without(target.standby(), previous.standby()),
                        task -> !isHeldByAnotherThread(task)),
                retainAvailable(
                        without(target.warmup(), previous.warmup()),
                        task ->
                                !owners.isActiveIn(member.processId(), task)
                                        && !isHeldByAnotherThread(task)));
    }

    private boolean isHeldByAnotherThread(TaskId task) {
        return owners.hasBeyond(member.processId(), task, member.current().assigned());
    }

    private Set<TaskId> retainAvailable(Set<TaskId> tasks, Predicate<TaskId> isAvailable) {
        isComplete &= !tasks.removeIf(isAvailable.negate());
        return tasks;
    }

    private static Set<TaskId> union(Set<TaskId> some, Set<TaskId> others) {
        var union = new HashSet<>(some);
        union.addAll(others);
        return union;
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
