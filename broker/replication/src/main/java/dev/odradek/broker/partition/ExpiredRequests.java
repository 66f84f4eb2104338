package dev.odradek.broker.partition;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.TopicPartition;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The rate at which delayed requests of one kind time out, counted once per partition.
///
/// Thread-safe.
public final class ExpiredRequests {
    private final Clock clock;
    private final Meter total;
    private final Map<TopicPartition, Meter> byPartition = new ConcurrentHashMap<>();

    ExpiredRequests(Clock clock) {
        this.clock = clock;
        this.total = new Meter("requests", clock);
    }

    /// Records that a request timed out while it was waiting for the partition.
    public void mark(TopicPartition partition) {
        total.mark(1);
        byPartition.computeIfAbsent(partition, _ -> new Meter("requests", clock)).mark(1);
    }

    /// The sum over all partitions.
    public Meter total() {
        return total;
    }

    /// A view of the meters of the partitions that have had a timeout.
    public Map<TopicPartition, Meter> byPartition() {
        return byPartition;
    }

    void removeTopic(String topic) {
        byPartition.keySet().removeIf(partition -> partition.topic().equals(topic));
    }
}
