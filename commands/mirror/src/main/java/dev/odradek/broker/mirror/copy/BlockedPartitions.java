package dev.odradek.broker.mirror.copy;

import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs why partitions wait. The size of a report does not depend on their number. A halt is not
/// included, because it is logged for its topic and never retried.
final class BlockedPartitions {
    private static final Logger LOG = LoggerFactory.getLogger(BlockedPartitions.class);

    private static final long CHECK_INTERVAL_MS = 1_000;

    /// How long a partition must be blocked to be reported. An election takes less time.
    private static final long BLOCKED_MS_MIN = 5_000;

    private static final long CHANGE_INTERVAL_MS = 30_000;
    private static final long REPEAT_INTERVAL_MS = 300_000;
    private static final int REASONS_MAX = 5;
    private static final int NAMES_MAX = 3;

    private Map<TopicPartition, Long> blockedSinceMs = Map.of();
    private Map<String, List<TopicPartition>> reported = Map.of();
    private long checkAtMs = Long.MIN_VALUE;
    private long reportChangeAtMs = Long.MIN_VALUE;
    private long repeatAtMs;

    void report(Collection<PartitionCopy> partitions, long nowMs) {
        if (nowMs < checkAtMs) {
            return;
        }
        checkAtMs = nowMs + CHECK_INTERVAL_MS;
        Map<String, List<TopicPartition>> byReason = findLasting(partitions, nowMs);
        if (byReason.isEmpty()) {
            if (!reported.isEmpty() && blockedSinceMs.isEmpty()) {
                LOG.info("No partition is blocked any more");
                reported = Map.of();
            }
        } else if (nowMs >= (byReason.equals(reported) ? repeatAtMs : reportChangeAtMs)) {
            log(byReason);
            reported = byReason;
            reportChangeAtMs = nowMs + CHANGE_INTERVAL_MS;
            repeatAtMs = nowMs + REPEAT_INTERVAL_MS;
        }
    }

    private Map<String, List<TopicPartition>> findLasting(
            Collection<PartitionCopy> partitions, long nowMs) {
        var earlier = blockedSinceMs;
        blockedSinceMs = new HashMap<>();
        var byReason = new LinkedHashMap<String, List<TopicPartition>>();
        for (PartitionCopy copy : partitions) {
            if (copy.haltReason() == null && copy.progress().obstacle() instanceof String reason) {
                long sinceMs = earlier.getOrDefault(copy.id(), nowMs);
                blockedSinceMs.put(copy.id(), sinceMs);
                if (nowMs - sinceMs >= BLOCKED_MS_MIN) {
                    byReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(copy.id());
                }
            }
        }
        return byReason;
    }

    private static void log(Map<String, List<TopicPartition>> byReason) {
        var reasons = new ArrayList<>(byReason.entrySet());
        reasons.sort(Comparator.comparingInt(each -> -each.getValue().size()));
        for (var each : reasons.subList(0, Math.min(REASONS_MAX, reasons.size()))) {
            LOG.warn(
                    "Copying of {} is blocked, retrying: {}",
                    names(each.getValue()),
                    each.getKey());
        }
        var others =
                reasons.stream()
                        .skip(REASONS_MAX)
                        .flatMap(each -> each.getValue().stream())
                        .toList();
        if (!others.isEmpty()) {
            LOG.warn("Copying of {} is blocked for other reasons", names(others));
        }
    }

    private static String names(List<TopicPartition> partitions) {
        String first =
                String.join(
                        ", ", partitions.stream().limit(NAMES_MAX).map(String::valueOf).toList());
        return partitions.size() <= NAMES_MAX
                ? first
                : "%s and %s more".formatted(first, partitions.size() - NAMES_MAX);
    }
}
