package dev.odradek.groups.streams;

import dev.odradek.groups.shard.CoordinatorResult;
import java.util.HashSet;
import java.util.Set;

/// Groups that wait for more members before their first assignment, so that an application that
/// starts is not assigned anew with each of its threads.
final class InitialDelays {
    private final Set<String> waiting = new HashSet<>();

    /// Has the group wait from now on, unless it does already.
    void begin(String groupId, int delayMs, CoordinatorResult result) {
        if (delayMs > 0 && waiting.add(groupId)) {
            result.schedule(new InitialDelayTimer(groupId), delayMs);
        }
    }

    boolean isWaiting(String groupId) {
        return waiting.contains(groupId);
    }

    /// The group's timer ran out.
    void onTimer(String groupId) {
        waiting.remove(groupId);
    }

    void cancel(String groupId, CoordinatorResult result) {
        if (waiting.remove(groupId)) {
            result.cancel(new InitialDelayTimer(groupId));
        }
    }
}
