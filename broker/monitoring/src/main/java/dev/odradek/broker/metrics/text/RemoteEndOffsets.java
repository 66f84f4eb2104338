package dev.odradek.broker.metrics.text;

import dev.odradek.broker.coordinator.EndOffsets;
import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.wire.TopicPartition;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Looks up the end offsets of partitions that have no replica on this broker.
public final class RemoteEndOffsets {
    /// The timeout for requests to other brokers.
    public static final int TIMEOUT_MS = 2_000;

    private final EndOffsets offsets;

    /// @param offsets must respond within [#TIMEOUT_MS]
    public RemoteEndOffsets(EndOffsets offsets) {
        this.offsets = offsets;
    }

    /// Blocks until the lookups complete.
    ///
    /// @return the high watermarks, omitting partitions whose lookup failed
    Map<TopicPartition, Long> of(Collection<TopicPartition> partitions) {
        var endOffsets = new ConcurrentHashMap<TopicPartition, Long>();
        var done = new CountDownLatch(1);
        offsets.find(
                partitions,
                results -> {
                    results.forEach((partition, result) -> {
                        if (result instanceof OffsetQuery.Found found) {
                            endOffsets.put(partition, found.offset());
                        }
                    });
                    done.countDown();
                });
        try {
            var _ = done.await(2 * TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return endOffsets;
    }
}
