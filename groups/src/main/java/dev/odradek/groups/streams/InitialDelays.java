package dev.odradek.groups.streams;

import dev.odradek.groups.shard.CoordinatorResult;
import java.util.HashSet;
import java.util.Set;

/// Tracks the groups that wait for more members before their first assignment, so that a starting
/// application does not rebalance once per stream thread.
final class InitialDelays {
    private final Set<String> waiting = new HashSet<>();

    /// Starts the group's initial delay, unless it is already running.
    void begin(String groupId, int delayMs, CoordinatorResult result) {
        if (delayMs > 0 && waiting.add(groupId)) {
            result.schedule(new InitialDelayTimer(groupId), delayMs);
        }
    }

    boolean isWaiting(String groupId) {
        return waiting.contains(groupId);
    }

    /// Called when the group's initial delay expires.
    void onTimer(String groupId) {
        waiting.remove(groupId);
    }

    void cancel(String groupId, CoordinatorResult result) {
        if (waiting.remove(groupId)) {
            result.cancel(new InitialDelayTimer(groupId));
        }
    }
}
