package dev.odradek.groups.heartbeat;

/// The timeouts and intervals of one group.
///
/// @param sessionTimeoutMs how long a member may go without a heartbeat
/// @param heartbeatIntervalMs how often members are asked to send one
/// @param assignmentIntervalMs the minimum time between two target assignments
public record HeartbeatTimes(
        int sessionTimeoutMs, int heartbeatIntervalMs, int assignmentIntervalMs) {
    /// Whether a new target assignment may be computed.
    ///
    /// @param assignedAtMs wall time of the last one; 0 if there was none
    public boolean mayAssign(long assignedAtMs, long nowMs) {
        return mayAssign(assignedAtMs, assignmentIntervalMs, nowMs);
    }

    /// As [#mayAssign(long, long)], for a given interval.
    public static boolean mayAssign(long assignedAtMs, int intervalMs, long nowMs) {
        // A clock that went back, or is behind the previous coordinator's, must not delay it.
        return assignedAtMs == 0 || nowMs < assignedAtMs || nowMs >= assignedAtMs + intervalMs;
    }
}
