package dev.odradek.broker.partition;

import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;
import dev.odradek.wire.TopicPartition;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// Limits the replication rate of selected partitions, so that reassignments leave bandwidth for
/// clients. A broker has one throttle for what it sends as a leader and one for what it fetches.
/// In-sync replicas count toward the rate but are never throttled. Source: KIP-73.
///
/// Thread-safe.
public final class ReplicationThrottle {
    /// Selects all partitions of a topic.
    public static final int ALL = -1;

    private static final long BURST_MS = 1_000;

    /// The maximum time for which bytes in excess of the quota delay replication. Matches the quota
    /// window given by Kafka's `replication.quota.window.num` and
    /// `replication.quota.window.size.seconds`.
    private static final long DEBT_MS_MAX = 10_000;

    private final Clock clock;
    private final LongSupplier bytesPerSecond;
    private final Map<String, Set<Integer>> throttled = new ConcurrentHashMap<>();
    private final RateLimiter rate = new RateLimiter(BURST_MS, DEBT_MS_MAX);
    private final ReassignmentPace pace;

    /// @param bytesPerSecond the current limit; Long.MAX_VALUE for no limit
    public ReplicationThrottle(Clock clock, LongSupplier bytesPerSecond) {
        this.clock = clock;
        this.bytesPerSecond = bytesPerSecond;
        this.pace =
                new ReassignmentPace(
                        clock,
                        id -> isThrottled(id) && bytesPerSecond.getAsLong() != Long.MAX_VALUE);
    }

    /// The balancer's pace, which applies to the added replicas that this throttle does not limit.
    public ReassignmentPace pace() {
        return pace;
    }

    /// Replaces the set of throttled partitions of a topic.
    ///
    /// @param partitions the partition indexes, or [#ALL]
    public void setThrottled(String topic, Set<Integer> partitions) {
        if (partitions.isEmpty()) {
            throttled.remove(topic);
        } else {
            throttled.put(topic, Set.copyOf(partitions));
        }
    }

    public boolean isThrottled(TopicPartition id) {
        Set<Integer> partitions = throttled.isEmpty() ? null : throttled.get(id.topic());
        return partitions != null
                && (partitions.contains(ALL) || partitions.contains(id.partition()));
    }

    /// Records bytes sent or fetched, if the partition is throttled.
    public void count(TopicPartition id, int sizeBytes) {
        if (sizeBytes > 0 && isThrottled(id)) {
            rate.count(sizeBytes, bytesPerSecond.getAsLong(), clock.nanoTime());
        }
    }

    /// Whether the quota is exceeded, so that throttled partitions must wait.
    public boolean isExceeded() {
        return rate.waitMs(0, bytesPerSecond.getAsLong(), clock.nanoTime()) > 0;
    }
}
