package dev.odradek.groups.streams;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The broker settings that apply to streams groups.
///
/// @param maxSize `group.streams.max.size`
/// @param perGroup the settings that can be overridden per group; called on each use
/// @param descriptions the topology description plug-in, or null if none is configured
public record StreamsSettings(
        int maxSize,
        Function<String, PerGroup> perGroup,
        @Nullable TopologyDescriptionStore descriptions) {
    /// The effective settings of one group.
    ///
    /// @param sessionTimeoutMs how long a member may go without a heartbeat
    /// @param heartbeatIntervalMs how often members should send a heartbeat
    /// @param assignmentIntervalMs the minimum time between two target assignments
    /// @param initialDelayMs how long the first assignment waits for more members
    /// @param standbyReplicas the number of standby replicas per stateful task
    /// @param assignor computes the next target assignment
    /// @param rackAwareTags the client tags that every member should have
    /// @param taskOffsetIntervalMs how often members should report their [TaskOffsets]
    /// @param acceptableRecoveryLag the lag, in records, up to which a task counts as caught up
    public record PerGroup(
            int sessionTimeoutMs,
            int heartbeatIntervalMs,
            int assignmentIntervalMs,
            int initialDelayMs,
            int standbyReplicas,
            TaskAssignor assignor,
            List<String> rackAwareTags,
            int taskOffsetIntervalMs,
            long acceptableRecoveryLag) {}

    PerGroup of(String groupId) {
        return perGroup.apply(groupId);
    }
}
