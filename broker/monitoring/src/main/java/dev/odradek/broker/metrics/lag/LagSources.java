package dev.odradek.broker.metrics.lag;

import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The metadata, logs and brokers from which lag is computed. No method blocks. Each callback is
/// called at most once, on any thread.
interface LagSources {
    /// Returns null if the partition does not exist or has no leader.
    @Nullable PartitionRoute route(TopicPartition partition);

    /// Returns the range of this broker's replica, or null if it is unknown.
    @Nullable ReadableRange localRange(PartitionRoute route);

    /// Requests ranges from a leader. Partitions that fail are omitted from the result.
    void requestRanges(
            int leader,
            List<PartitionRoute> routes,
            Consumer<Map<TopicPartition, ReadableRange>> then);

    /// Reads each of several partitions once.
    ///
    /// @param then receives a supplier, so that the batches are not decoded on an event loop
    void read(ReadSource source, List<RecordRead> reads, Consumer<Supplier<Response>> then);

    /// @param results for each read, one result per offset
    /// @param sizeBytes the size of the batches that were read
    /// @param throttleMs how long a quota forbids further reads
    record Response(List<List<ScanResult>> results, long sizeBytes, int throttleMs) {
        static Response failed(List<RecordRead> reads, int throttleMs) {
            return new Response(
                    reads.stream().map(read -> RecordScan.all(read, ScanResult.FAILED)).toList(),
                    0,
                    throttleMs);
        }
    }
}
