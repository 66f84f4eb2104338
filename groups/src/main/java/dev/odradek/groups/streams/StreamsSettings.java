package dev.odradek.groups.streams;

import java.util.function.Function;

/// The broker settings that apply to streams groups.
///
/// @param maxSize `group.streams.max.size`
/// @param perGroup the settings that can be overridden per group; called on each use
public record StreamsSettings(int maxSize, Function<String, PerGroup> perGroup) {
    /// The effective settings of one group.
    ///
    /// @param sessionTimeoutMs how long a member may go without a heartbeat
    /// @param heartbeatIntervalMs how often members should send a heartbeat
    /// @param assignmentIntervalMs the minimum time between two target assignments
    /// @param initialDelayMs how long the first assignment waits for more members
    /// @param standbyReplicas the number of standby replicas per stateful task
    public record PerGroup(
            int sessionTimeoutMs,
            int heartbeatIntervalMs,
            int assignmentIntervalMs,
            int initialDelayMs,
            int standbyReplicas) {}

    PerGroup of(String groupId) {
        return perGroup.apply(groupId);
    }
}
