package dev.odradek.broker.mirror.copy;

import dev.odradek.base.check.OwnedBy;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The history of the configs under which a source topic removes tombstones. A copy that is behind
/// is judged by all values since it was last complete, because a new value brings nothing back.
///
/// A restarted copier finds the earlier `delete.retention.ms` in the mirror, which keeps it until
/// the copy has passed the change ([#raisedMs]). The mirror cannot keep an earlier
/// `cleanup.policy`, or it would compact records that the source retains. So any topic counts as
/// compacted until its configs are first read. That affects only topics whose offsets have gaps.
///
/// All times are wall-clock times.
@OwnedBy("the command's event loop")
public final class TombstoneRetention {
    public static final String CONFIG = "delete.retention.ms";

    private static final String POLICY = "cleanup.policy";
    static final List<String> CONFIGS = List.of(POLICY, CONFIG);

    /// As a retention, tombstones are kept forever. As an end time, the value is still in effect.
    private static final long NEVER = Long.MAX_VALUE;

    /// For each value of [#CONFIG], a time by which it had been replaced.
    private final SortedMap<Long, Long> replacedMs = new TreeMap<>();

    private long currentMs = NEVER;
    private long compactedUntilMs = NEVER;
    private boolean isCompacted;

    /// Notes the configs that the source has just reported.
    public void onSource(Map<String, String> configs, long nowMs) {
        replacedMs.put(currentMs, nowMs);
        currentMs = retentionMs(configs);
        replacedMs.put(currentMs, NEVER);
        compactedUntilMs = compacts(configs) ? NEVER : Math.min(compactedUntilMs, nowMs);
        isCompacted |= compacts(configs);
    }

    /// Notes the configs of the mirror, which the source had at some earlier time.
    public void onMirror(Map<String, String> configs, long nowMs) {
        if (retentionMs(configs) < currentMs) {
            replacedMs.putIfAbsent(retentionMs(configs), nowMs);
        }
        isCompacted |= compacts(configs);
    }

    /// Returns the time by which the source had raised the mirror's value of [#CONFIG], or -1 if
    /// its value is not higher.
    public long raisedMs(Map<String, String> mirrorConfigs) {
        long mirrorMs = retentionMs(mirrorConfigs);
        return mirrorMs < currentMs ? replacedMs.getOrDefault(mirrorMs, NEVER) : -1;
    }

    /// Whether the source can have removed a tombstone that was written after `sinceMs`.
    boolean mayHaveExpired(long sinceMs, long nowMs) {
        return Math.min(nowMs, compactedUntilMs) - sinceMs > shortestMs(sinceMs);
    }

    /// Returns the shortest retention that was in effect after `sinceMs`.
    long shortestMs(long sinceMs) {
        return replacedMs.entrySet().stream()
                .filter(each -> each.getValue() > sinceMs)
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(NEVER);
    }

    /// Whether this process has seen the topic compacted, in either cluster.
    boolean isCompacted() {
        return isCompacted;
    }

    private static boolean compacts(Map<String, String> configs) {
        return configs.getOrDefault(POLICY, "").contains("compact");
    }

    /// Redpanda keeps tombstones forever with -1.
    private static long retentionMs(Map<String, String> configs) {
        try {
            long value = Long.parseLong(configs.getOrDefault(CONFIG, "-1"));
            // A mirror stores "forever" as half the maximum.
            return value < 0 || value >= NEVER / 2 ? NEVER : value;
        } catch (NumberFormatException _) {
            return NEVER;
        }
    }
}
