package dev.odradek.groups.streams;

import dev.odradek.groups.heartbeat.HeartbeatTimes;
import dev.odradek.groups.shard.CoordinatorRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Computes the target assignment of a streams group.
///
/// Source: Kafka 4.3.1 streams.TargetAssignmentBuilder.
final class TargetTasks {
    private static final String STANDBY_REPLICAS = "num.standby.replicas";

    private TargetTasks() {}

    /// Returns the assignment configs in the form that the group's records store.
    static Map<String, String> configs(StreamsSettings.PerGroup settings) {
        return Map.of(STANDBY_REPLICAS, Integer.toString(settings.standbyReplicas()));
    }

    /// Returns whether the assignment interval has elapsed since the last target assignment.
    static boolean hasIntervalElapsed(StreamsGroup group, int intervalMs, long nowMs) {
        return HeartbeatTimes.mayAssign(group.epochs().assignedAtMs(), intervalMs, nowMs);
    }

    /// Computes a new assignment of all tasks. No tasks are assigned while topics are missing.
    ///
    /// @param updated a new or changed member whose state is not in the group yet, or null for none
    /// @param epoch the group epoch that the assignment is for
    /// @param configs see [#configs]
    /// @param records receives the records of the changes
    /// @return the tasks of each member
    static Map<String, TaskSet> assign(
            StreamsGroup group,
            @Nullable StreamsMember updated,
            ConfiguredTopology configured,
            int epoch,
            Map<String, String> configs,
            long nowMs,
            List<CoordinatorRecord> records) {
        String groupId = group.groupId();
        var members = new HashMap<String, StickyTaskAssignor.Member>();
        group.members().forEach(member -> members.put(member.memberId(), spec(group, member)));
        if (updated != null) {
            members.put(updated.memberId(), spec(group, updated));
        }
        Map<String, TaskSet> assigned = new HashMap<>();
        if (configured.isReady()) {
            assigned =
                    StickyTaskAssignor.assign(
                            members,
                            configured.subtopologies(),
                            Integer.parseInt(configs.getOrDefault(STANDBY_REPLICAS, "0")));
        }
        for (String memberId : members.keySet()) {
            TaskSet tasks = assigned.computeIfAbsent(memberId, _ -> TaskSet.NONE);
            if (!tasks.equals(group.target(memberId))) {
                records.add(StreamsRecords.target(groupId, memberId, tasks));
            }
        }
        records.add(StreamsRecords.assignmentEpoch(groupId, epoch, nowMs));
        return assigned;
    }

    private static StickyTaskAssignor.Member spec(StreamsGroup group, StreamsMember member) {
        TaskSet before = group.target(member.memberId());
        return new StickyTaskAssignor.Member(
                member.processId(), before == null ? TaskSet.NONE : before);
    }
}
