package dev.odradek.compat.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/// A whole batch or message of a fetch response.
///
/// @param format the magic, the codec and the other attributes
/// @param maxTimestamp -1 if it comes from the broker's clock
record FetchedBatch(
        long lastOffset, int sizeBytes, String format, long maxTimestamp, List<Entry> records) {

    /// @param digest of the timestamp, the key, the value and the headers
    record Entry(long offset, int digest) {}

    /// Parses the `records` of a partition, and drops an incomplete last batch as clients do.
    static List<FetchedBatch> of(JsonNode records) {
        List<FetchedBatch> batches = new ArrayList<>();
        byte[] bytes = records instanceof BinaryNode binary ? binary.binaryValue() : new byte[0];
        for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)).batches()) {
            batch.ensureValid();
            boolean usesClock =
                    batch.isControlBatch()
                            || batch.timestampType() == TimestampType.LOG_APPEND_TIME;
            List<Entry> entries = new ArrayList<>();
            for (var record : batch) {
                int digest =
                        Objects.hash(
                                usesClock ? -1 : record.timestamp(),
                                record.key(),
                                record.value(),
                                Arrays.hashCode(record.headers()));
                entries.add(new Entry(record.offset(), digest));
            }
            String format =
                    "v%d %s %s%s%s"
                            .formatted(
                                    batch.magic(),
                                    batch.compressionType(),
                                    batch.timestampType(),
                                    batch.isTransactional() ? " transactional" : "",
                                    batch.isControlBatch() ? " marker" : "");
            batches.add(
                    new FetchedBatch(
                            batch.lastOffset(),
                            batch.sizeInBytes(),
                            format,
                            usesClock ? -1 : batch.maxTimestamp(),
                            entries));
        }
        return batches;
    }

    /// Describes all but the size.
    @Override
    public String toString() {
        return "..%d %s @%d #%x".formatted(lastOffset, format, maxTimestamp, records.hashCode());
    }
}
