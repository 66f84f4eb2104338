package dev.odradek.broker.partition;

import java.util.concurrent.atomic.LongAdder;

/// Counts the bytes of one replica for the balancer.
///
/// Thread-safe. Counting never waits, even if many event loops read the same partition.
public final class PartitionTraffic {
    /// Counts nothing. All partitions share it while the balancer is off.
    public static final PartitionTraffic UNCOUNTED = new PartitionTraffic();

    private final LongAdder appended = new LongAdder();
    private final LongAdder read = new LongAdder();

    /// The bytes that were appended, as the leader or as a follower.
    public long appendedBytes() {
        return appended.sum();
    }

    /// The bytes that were sent to consumers.
    public long readBytes() {
        return read.sum();
    }

    void onAppend(int sizeBytes) {
        if (this != UNCOUNTED) {
            appended.add(sizeBytes);
        }
    }

    /// Counts the bytes of a response to a consumer or a share consumer.
    public void onConsumerRead(int sizeBytes) {
        if (this != UNCOUNTED) {
            read.add(sizeBytes);
        }
    }
}
