package dev.odradek.broker.share;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The meters for the fetches and acknowledgements of share groups. Source: KIP-1103.
///
/// Thread-safe.
public final class ShareFetchMeters {
    static final double MICROS_IN_MS = 1000;

    /// Kafka's names for the acknowledgement types, starting at [Acknowledgement#ACCEPT].
    public static final List<String> ACK_TYPES = List.of("Accept", "Release", "Reject", "Renew");

    private final Clock clock;
    private final Meter[] acknowledged = new Meter[ACK_TYPES.size()];
    private final Histogram loads;
    private final Meter expiredFetches;
    private final Meter evictedSessions;
    private final Map<String, PerGroupMeters> groups = new ConcurrentHashMap<>();
    private final Map<PartitionKey, SharePartitionMeters> partitions = new ConcurrentHashMap<>();

    /// Measures the contention among the members of a group. A partition is closed to a fetch while
    /// its state is loading, another fetch is reading it, or its in-flight limit is reached.
    /// Otherwise it is open.
    ///
    /// @param openPercent the percentage of each fetch's partitions that were open to it on
    ///   completion
    /// @param waits the time that each fetch waited for an open partition, in ms
    public record PerGroupMeters(Histogram openPercent, Histogram waits) {}

    public record PartitionKey(String groupId, TopicPartition partition) {}

    ShareFetchMeters(Clock clock) {
        this.clock = clock;
        for (int i = 0; i < acknowledged.length; i++) {
            acknowledged[i] = new Meter("records", clock);
        }
        loads = new Histogram(clock, MICROS_IN_MS);
        expiredFetches = new Meter("requests", clock);
        evictedSessions = new Meter("evictions", clock);
    }

    /// Returns the meter of successfully acknowledged records.
    ///
    /// @param type one of [#ACK_TYPES]
    public Meter acknowledged(String type) {
        return acknowledged[ACK_TYPES.indexOf(type)];
    }

    /// Returns the time from a share-partition's first fetch until its state was loaded, in ms.
    public Histogram loads() {
        return loads;
    }

    /// Returns the meter of fetches that timed out.
    public Meter expiredFetches() {
        return expiredFetches;
    }

    /// Returns the meter of sessions that were evicted because their connection closed.
    public Meter evictedSessions() {
        return evictedSessions;
    }

    /// Returns a live view of the meters of the groups that have a session on this broker, by group
    /// ID.
    public Map<String, PerGroupMeters> groups() {
        return groups;
    }

    /// Returns a live view of the meters of the share-partitions that have had data to read and
    /// have not been closed since.
    public Map<PartitionKey, SharePartitionMeters> partitions() {
        return partitions;
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    void onFirstSession(String groupId) {
        groups.put(
                groupId,
                new PerGroupMeters(new Histogram(clock, 1), new Histogram(clock, MICROS_IN_MS)));
    }

    void onLastSessionEnded(String groupId) {
        groups.remove(groupId);
    }

    /// @param batches validated acknowledgement batches
    void onAcknowledged(List<Acknowledgement> batches) {
        long[] records = new long[Acknowledgement.RENEW + 1];
        for (Acknowledgement each : batches) {
            long perType =
                    each.types().size() == 1 ? each.lastOffset() - each.firstOffset() + 1 : 1;
            for (byte type : each.types()) {
                records[type] += perType;
            }
        }
        for (int type = Acknowledgement.ACCEPT; type < records.length; type++) {
            if (records[type] > 0) {
                acknowledged[type - Acknowledgement.ACCEPT].mark(records[type]);
            }
        }
    }
}
