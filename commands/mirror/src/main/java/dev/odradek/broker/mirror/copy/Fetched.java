package dev.odradek.broker.mirror.copy;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// One partition of a fetch response.
///
/// @param records valid only during the callback
/// @param isFirst whether the partition was first in the request, and the response was not
///   throttled. Only then is it exempt from the size limits, so that an empty result shows that the
///   broker had no batch to return
/// @param hasTopicId whether the broker checked the topic ID, as Kafka does since 3.1
/// @param leaderEpoch the leader epoch in the request
/// @param sentMs the wall-clock time of the request
record Fetched(
        ErrorCode error,
        long logStart,
        long highWatermark,
        ByteBuf records,
        boolean isFirst,
        boolean hasTopicId,
        int leaderEpoch,
        long sentMs) {
    /// Returns the obstacle for a source whose high watermark is below `offset`.
    static String notCommitted(long offset) {
        return "The source's leader has not yet committed offset " + (offset - 1);
    }

    /// Returns null if there is no complete batch.
    @Nullable RecordBatchView firstBatch() {
        if (!records.isReadable()) {
            return null;
        }
        var scanner = new BatchScanner().over(records);
        return scanner.next() ? scanner.batch() : null;
    }
}
