package dev.odradek.broker.share;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// What is counted of the fetches and acknowledgements of share groups. Source: KIP-1103.
///
/// Threads: any.
public final class ShareFetchMeters {
    static final double MICROS_IN_MS = 1000;

    /// Kafka's names for the types of acknowledgements, from [Acknowledgement#ACCEPT] on.
    public static final List<String> ACK_TYPES = List.of("Accept", "Release", "Reject", "Renew");

    private final Clock clock;
    private final Meter[] acknowledged = new Meter[ACK_TYPES.size()];
    private final Histogram loads;
    private final Meter expiredFetches;
    private final Meter evictedSessions;
    private final Map<String, OfGroup> groups = new ConcurrentHashMap<>();
    private final Map<PartitionKey, SharePartitionMeters> partitions = new ConcurrentHashMap<>();

    /// How much the members of a group are in each other's way. A partition is closed to a fetch
    /// while its state is loaded, another fetch reads it, or no more records may be in flight.
    ///
    /// @param openPercent how many partitions of each fetch were open to it when it was answered
    /// @param waits how long each fetch waited until one was open, in ms
    public record OfGroup(Histogram openPercent, Histogram waits) {}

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

    /// Records whose acknowledgement has succeeded.
    ///
    /// @param type one of [#ACK_TYPES]
    public Meter acknowledged(String type) {
        return acknowledged[ACK_TYPES.indexOf(type)];
    }

    /// How long it took from a share-partition's first fetch until it had its state, in ms.
    public Histogram loads() {
        return loads;
    }

    /// Fetches that waited until their time was up.
    public Meter expiredFetches() {
        return expiredFetches;
    }

    /// Sessions that ended with their connection.
    public Meter evictedSessions() {
        return evictedSessions;
    }

    /// Those of the groups that have a session here, by id; a view.
    public Map<String, OfGroup> groups() {
        return groups;
    }

    /// Those of the share-partitions that had something to read and have not ended; a view.
    public Map<PartitionKey, SharePartitionMeters> partitions() {
        return partitions;
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    void onFirstSession(String groupId) {
        groups.put(
                groupId, new OfGroup(new Histogram(clock, 1), new Histogram(clock, MICROS_IN_MS)));
    }

    void onLastSessionEnded(String groupId) {
        groups.remove(groupId);
    }

    /// @param batches valid ones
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
