package dev.odradek.broker.console.api;

import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.JsonObject;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.LegacyBatches;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/// The records read so far from one partition, starting at a given offset.
final class FetchedRecords {
    /// The maximum decompressed size of the records of one batch.
    private static final long DECOMPRESSED_BYTES_MAX = 16L * 1024 * 1024;

    private static final byte MAGIC = 2;

    private final String topic;
    private final int partition;
    private final int limit;
    private final long bytesMax;
    private final boolean isLast;
    private final List<Item> items = new ArrayList<>();
    private final long fromOffset;
    private long nextOffset;
    private long start;
    private long end = -1;
    private long shownBytes;

    /// @param timestampMs the sort key
    /// @param sizeBytes the size of the displayed parts of the key, value and headers
    record Item(int partition, long offset, long timestampMs, JsonObject json, long sizeBytes) {}

    /// @param limit the maximum number of records
    /// @param bytesMax the maximum total size of keys, values and headers; one record may exceed it
    /// @param isLast whether to keep the last records instead of the first
    FetchedRecords(
            String topic,
            int partition,
            long fromOffset,
            int limit,
            long bytesMax,
            boolean isLast) {
        this.topic = topic;
        this.partition = partition;
        this.fromOffset = fromOffset;
        this.nextOffset = fromOffset;
        this.limit = limit;
        this.bytesMax = bytesMax;
        this.isLast = isLast;
    }

    int partition() {
        return partition;
    }

    long nextOffset() {
        return nextOffset;
    }

    long start() {
        return start;
    }

    long end() {
        return end;
    }

    List<Item> items() {
        return items;
    }

    /// Whether more records are both available and wanted.
    boolean needsMore() {
        return !isFull() && (end < 0 || nextOffset < end);
    }

    /// Whether records are available, but none has been received.
    boolean isWaiting() {
        return needsMore() && nextOffset == fromOffset;
    }

    private boolean isFull() {
        return !isLast && (items.size() >= limit || shownBytes >= bytesMax);
    }

    private void keep(Item item) {
        items.add(item);
        shownBytes += item.sizeBytes();
        while (isLast && items.size() > 1 && (items.size() > limit || shownBytes > bytesMax)) {
            shownBytes -= items.removeFirst().sizeBytes();
        }
    }

    /// Adds the result of a fetch from [#nextOffset()].
    ///
    /// @throws ConsoleException if the result is an error or cannot be decoded
    void add(PartitionData data) {
        ErrorCode error = ErrorCode.of(data.errorCode());
        if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
            throw ConsoleException.of(
                    error,
                    "Offset "
                            + nextOffset
                            + " is out of range for partition "
                            + partition
                            + " of "
                            + topic
                            + "; read from the earliest or the latest offset");
        }
        if (error == ErrorCode.KAFKA_STORAGE_ERROR) {
            throw ConsoleException.of(
                    error,
                    "Offset %d of partition %d of %s cannot be read from the disk or from remote storage; see the log of its leader"
                            .formatted(nextOffset, partition, topic));
        }
        ConsoleException.check(data.errorCode(), null);
        start = data.logStartOffset();
        end = data.highWatermark();
        if (!(data.records() instanceof BufferedRecords(ByteBuf records))) {
            return;
        }
        try (var cursor = new RecordCursor(DECOMPRESSED_BYTES_MAX)) {
            var batches = new BatchScanner().over(records);
            while (!isFull() && batches.next()) {
                add(batches.batch(), cursor);
            }
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException e) {
            throw ConsoleException.of(
                    ErrorCode.CORRUPT_MESSAGE,
                    "The batch at offset "
                            + nextOffset
                            + " of partition "
                            + partition
                            + " of "
                            + topic
                            + " cannot be displayed (continue from a later offset): "
                            + e.getMessage());
        }
    }

    private void add(RecordBatchView found, RecordCursor cursor) {
        RecordBatchView batch = found;
        if (batch.isControl()) {
            nextOffset = Math.max(nextOffset, batch.nextOffset());
            return;
        }
        if (batch.magic() != MAGIC) {
            ByteBuf converted = Unpooled.buffer();
            LegacyBatches.upConvert(batch, DECOMPRESSED_BYTES_MAX, converted);
            batch = new RecordBatchView().wrap(converted, 0);
        }
        cursor.open(batch);
        while (cursor.next()) {
            if (isFull()) {
                return;
            }
            if (cursor.offset() >= nextOffset) {
                keep(item(cursor));
                nextOffset = cursor.offset() + 1;
            }
        }
        nextOffset = Math.max(nextOffset, batch.nextOffset());
    }

    private Item item(RecordCursor cursor) {
        ByteBuf buffer = cursor.buffer();
        long sizeBytes = shownBytes(cursor.keySizeBytes()) + shownBytes(cursor.valueSizeBytes());
        var json =
                new JsonObject()
                        .with("partition", partition)
                        .with("offset", cursor.offset())
                        .with("timestamp", cursor.timestamp())
                        .with("key", RecordText.of(buffer, cursor.keyAt(), cursor.keySizeBytes()))
                        .with(
                                "value",
                                RecordText.of(buffer, cursor.valueAt(), cursor.valueSizeBytes()));
        var headers = new ArrayList<JsonObject>();
        while (cursor.nextHeader()) {
            sizeBytes += cursor.headerKeySizeBytes() + shownBytes(cursor.headerValueSizeBytes());
            headers.add(
                    new JsonObject()
                            .with("key", cursor.headerKey())
                            .with(
                                    "value",
                                    RecordText.of(
                                            buffer,
                                            cursor.headerValueAt(),
                                            cursor.headerValueSizeBytes())));
        }
        return new Item(
                partition,
                cursor.offset(),
                cursor.timestamp(),
                json.with("headers", headers),
                sizeBytes);
    }

    private static long shownBytes(int sizeBytes) {
        return Math.clamp(sizeBytes, 0, RecordText.SHOWN_BYTES_MAX);
    }
}
