package dev.odradek.groups.streams;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The input of a [TaskAssignor].
///
/// @param members at least one member, by ID
/// @param subtopologies the subtopologies, sorted by ID
/// @param standbyReplicas the desired number of standbys per stateful task
/// @param rackAwareTags the client tags across whose values standbys should be spread
public record AssignmentSpec(
        Map<String, Member> members,
        Map<String, SubtopologyTasks> subtopologies,
        int standbyReplicas,
        List<String> rackAwareTags) {
    /// @param assigned the member's current tasks, without those pending revocation
    /// @param offsets the changelog offsets that the member last reported
    public record Member(
            @Nullable String instanceId,
            @Nullable String rackId,
            String processId,
            Map<String, String> clientTags,
            TaskSet assigned,
            TaskOffsets offsets) {}

    /// Checks that the members can reach an assignment. It may leave tasks unassigned.
    ///
    /// @param assignment the active and standby tasks by member ID
    /// @return the first problem, or null if the assignment is valid
    public @Nullable String validationError(Map<String, TaskSet> assignment) {
        var active = new HashSet<TaskId>();
        var byProcess = new HashMap<String, Set<TaskId>>();
        for (var entry : assignment.entrySet()) {
            Member member = members.get(entry.getKey());
            if (member == null) {
                return "the group has no member " + entry.getKey();
            }
            var tasks = new ArrayList<>(entry.getValue().active());
            for (TaskId task : tasks) {
                if (!active.add(task)) {
                    return "task " + task + " is active on two members";
                }
            }
            tasks.addAll(entry.getValue().standby());
            Set<TaskId> ofProcess =
                    byProcess.computeIfAbsent(member.processId(), _ -> new HashSet<>());
            for (TaskId task : tasks) {
                if (!exists(task)) {
                    return "the topology has no task " + task;
                } else if (!ofProcess.add(task)) {
                    return "process " + member.processId() + " has task " + task + " twice";
                }
            }
        }
        return null;
    }

    private boolean exists(TaskId task) {
        SubtopologyTasks subtopology = subtopologies.get(task.subtopologyId());
        return subtopology != null
                && task.partition() >= 0
                && task.partition() < subtopology.taskCount();
    }
}
