package dev.odradek.broker.partition;

import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;
import dev.odradek.wire.TopicPartition;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// Holds the replication of chosen partitions to a rate, so that moving them leaves room for
/// clients. One for what this broker sends as a leader, one for what it fetches. In-sync replicas
/// count, and are never held back. Source: KIP-73.
///
/// Thread-safe.
public final class ReplicationThrottle {
    /// Stands for all partitions of a topic.
    public static final int ALL = -1;

    private static final long BURST_MS = 1_000;

    /// As long as Kafka's `replication.quota.window.num` and
    /// `replication.quota.window.size.seconds` remember what was sent.
    private static final long DEBT_MS_MAX = 10_000;

    private final Clock clock;
    private final LongSupplier bytesPerSecond;
    private final Map<String, Set<Integer>> chosen = new ConcurrentHashMap<>();
    private final RateLimiter rate = new RateLimiter(BURST_MS, DEBT_MS_MAX);

    /// @param bytesPerSecond the limit as it is now; Long.MAX_VALUE for none
    public ReplicationThrottle(Clock clock, LongSupplier bytesPerSecond) {
        this.clock = clock;
        this.bytesPerSecond = bytesPerSecond;
    }

    /// From now on these partitions of a topic are throttled, and no others.
    ///
    /// @param partitions their indexes, or [#ALL]
    public void choose(String topic, Set<Integer> partitions) {
        if (partitions.isEmpty()) {
            chosen.remove(topic);
        } else {
            chosen.put(topic, Set.copyOf(partitions));
        }
    }

    public boolean isThrottled(TopicPartition id) {
        Set<Integer> partitions = chosen.isEmpty() ? null : chosen.get(id.topic());
        return partitions != null
                && (partitions.contains(ALL) || partitions.contains(id.partition()));
    }

    /// Counts what was sent or fetched, if the partition is throttled.
    public void count(TopicPartition id, int sizeBytes) {
        if (sizeBytes > 0 && isThrottled(id)) {
            rate.count(sizeBytes, bytesPerSecond.getAsLong(), clock.nanoTime());
        }
    }

    /// Whether a throttled partition must wait.
    public boolean isExceeded() {
        return rate.waitMs(0, bytesPerSecond.getAsLong(), clock.nanoTime()) > 0;
    }
}
