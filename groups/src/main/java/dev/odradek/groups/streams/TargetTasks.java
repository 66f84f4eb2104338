package dev.odradek.groups.streams;

import dev.odradek.groups.heartbeat.HeartbeatTimes;
import dev.odradek.groups.shard.CoordinatorRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Computes the target assignment of a streams group.
///
/// Source: Kafka 4.4.0 streams.TargetAssignmentBuilder.
final class TargetTasks {
    private static final String STANDBY_REPLICAS = "num.standby.replicas";
    private static final String RACK_AWARE_TAGS = "rack.aware.assignment.tags";

    private final StreamsGroup group;
    private final TaskAssignor assignor;
    private final Map<String, String> configs;

    /// @param configs see [#configs]
    TargetTasks(StreamsGroup group, TaskAssignor assignor, Map<String, String> configs) {
        this.group = group;
        this.assignor = assignor;
        this.configs = configs;
    }

    /// Returns the assignment configs in the form that the group's records store.
    static Map<String, String> configs(StreamsSettings.PerGroup settings) {
        String standbys = Integer.toString(settings.standbyReplicas());
        return settings.rackAwareTags().isEmpty()
                ? Map.of(STANDBY_REPLICAS, standbys)
                : Map.of(
                        STANDBY_REPLICAS,
                        standbys,
                        RACK_AWARE_TAGS,
                        String.join(",", settings.rackAwareTags()));
    }

    /// Returns whether the assignment interval has elapsed since the last target assignment.
    static boolean hasIntervalElapsed(StreamsGroup group, int intervalMs, long nowMs) {
        return HeartbeatTimes.mayAssign(group.epochs().assignedAtMs(), intervalMs, nowMs);
    }

    /// Computes a new assignment of all tasks. No tasks are assigned while topics are missing.
    ///
    /// @param update the member whose heartbeat is being processed, or null for none
    /// @param epoch the group epoch that the assignment is for
    /// @param records receives the records of the changes
    /// @return the tasks by member ID, or null if the assignor failed and nothing changes
    @Nullable Map<String, TaskSet> assign(
            @Nullable MemberUpdate update,
            ConfiguredTopology configured,
            int epoch,
            long nowMs,
            List<CoordinatorRecord> records) {
        var members = new HashMap<String, AssignmentSpec.Member>();
        for (StreamsMember member : update == null ? group.members() : update.membersOf(group)) {
            members.put(member.memberId(), spec(member));
        }
        Map<String, TaskSet> assigned =
                configured.isReady() ? assignor.assign(spec(members, configured)) : Map.of();
        if (assigned == null) {
            return null;
        }
        for (String memberId : members.keySet()) {
            TaskSet tasks = assigned.getOrDefault(memberId, TaskSet.NONE);
            if (!tasks.equals(
                    update == null ? group.target(memberId) : update.target(group, memberId))) {
                records.add(StreamsRecords.target(group.groupId(), memberId, tasks));
            }
        }
        records.add(StreamsRecords.assignmentEpoch(group.groupId(), epoch, nowMs));
        return assigned;
    }

    private AssignmentSpec spec(
            Map<String, AssignmentSpec.Member> members, ConfiguredTopology configured) {
        String tags = configs.get(RACK_AWARE_TAGS);
        return new AssignmentSpec(
                members,
                configured.subtopologies(),
                Integer.parseInt(configs.getOrDefault(STANDBY_REPLICAS, "0")),
                tags == null ? List.of() : List.of(tags.split(",", -1)));
    }

    private AssignmentSpec.Member spec(StreamsMember member) {
        StreamsMemberProfile profile = member.profile();
        return new AssignmentSpec.Member(
                profile.instanceId(),
                profile.rackId(),
                profile.processId(),
                profile.clientTags(),
                member.current().assigned().tasks(),
                group.taskOffsets(member.memberId()));
    }
}
