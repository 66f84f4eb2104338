package dev.odradek.groups.streams;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import java.util.HashMap;
import java.util.Map;

/// Spaces out the attempts of each group at an operation on its topology description: 30 seconds at
/// first, doubling up to an hour. Not persisted.
@OwnedBy("coordinator queue")
final class DescriptionBackoff {
    private static final long INITIAL_MS = 30_000;
    private static final long MAX_MS = 3_600_000;

    /// @param previous the number of delays before this one
    private record Delay(long sinceMs, int previous) {}

    private final Map<String, Delay> delays = new HashMap<>();

    /// Returns whether the group must still wait. A clock that was set back ends the delay.
    boolean isWaiting(String groupId, long nowMs) {
        Delay delay = delays.get(groupId);
        return delay != null
                && nowMs >= delay.sinceMs()
                && nowMs - delay.sinceMs()
                        < ExponentialBackoff.delayMs(INITIAL_MS, delay.previous(), MAX_MS);
    }

    /// Starts the group's next, longer delay.
    void extend(String groupId, long nowMs) {
        Delay last = delays.get(groupId);
        delays.put(groupId, new Delay(nowMs, last == null ? 0 : last.previous() + 1));
    }

    void reset(String groupId) {
        delays.remove(groupId);
    }

    /// Forgets the groups that no longer exist.
    void prune(StreamsGroupStore store) {
        delays.keySet().removeIf(groupId -> store.get(groupId) == null);
    }
}
