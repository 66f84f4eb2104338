package dev.odradek.groups.heartbeat;

/// The timeouts and intervals of one group.
///
/// @param sessionTimeoutMs how long a member may go without a heartbeat
/// @param heartbeatIntervalMs how often members should send a heartbeat
/// @param assignmentIntervalMs the minimum time between two target assignments
public record HeartbeatTimes(
        int sessionTimeoutMs, int heartbeatIntervalMs, int assignmentIntervalMs) {
    /// Returns whether a new target assignment may be computed.
    ///
    /// @param assignedAtMs the wall-clock time of the last target assignment, or 0 if there was
    ///   none
    public boolean mayAssign(long assignedAtMs, long nowMs) {
        return mayAssign(assignedAtMs, assignmentIntervalMs, nowMs);
    }

    /// Like [#mayAssign(long, long)], for a given interval.
    public static boolean mayAssign(long assignedAtMs, int intervalMs, long nowMs) {
        // A clock that was set back, or is behind the previous coordinator's, must not delay the
        // assignment.
        return assignedAtMs == 0 || nowMs < assignedAtMs || nowMs >= assignedAtMs + intervalMs;
    }
}
