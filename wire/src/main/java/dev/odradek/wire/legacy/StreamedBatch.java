package dev.odradek.wire.legacy;

import dev.odradek.wire.codec.Varints;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.StreamEncoders;
import dev.odradek.wire.legacy.MessageOutline.Span;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStream;

/// Writes a record batch from streamed keys and values. Unlike [RecordBatchBuilder], it compresses
/// them as they arrive.
final class StreamedBatch implements AutoCloseable {
    /// The size of a record's attributes and header count. Both are always 0, and take one byte
    /// each.
    private static final int FIXED_BYTES = 2;

    private final ByteBuf target;
    private final OutputStream records;
    private final ByteBuf fields = Unpooled.buffer();
    private long baseTimestamp;
    private long maxTimestamp = BatchLayout.NO_TIMESTAMP;
    private int recordCount;
    private boolean closed;

    /// @param target an empty buffer
    StreamedBatch(ByteBuf target, Codec codec) throws IOException {
        new RecordBatchBuilder(target, codec).finish(); // Only the header.
        this.target = target;
        this.records = StreamEncoders.open(codec, target);
    }

    void append(long timestampMs, Span key, Span value, MessageStream source) throws IOException {
        if (recordCount == 0) {
            baseTimestamp = timestampMs;
        }
        maxTimestamp = Math.max(maxTimestamp, timestampMs);
        long timestampDelta = timestampMs - baseTimestamp;
        int deltaBytes = Varints.sizeOfLong(timestampDelta) + Varints.sizeOfInt(recordCount);
        Varints.writeInt(fields, FIXED_BYTES + deltaBytes + sizeOf(key) + sizeOf(value));
        fields.writeByte(0);
        Varints.writeLong(fields, timestampDelta);
        Varints.writeInt(fields, recordCount++);
        copy(key, source);
        copy(value, source);
        records.write(0);
    }

    private static int sizeOf(Span span) {
        return Varints.sizeOfInt(span.sizeBytes()) + Math.max(0, span.sizeBytes());
    }

    private void copy(Span span, MessageStream source) throws IOException {
        Varints.writeInt(fields, span.sizeBytes());
        fields.readBytes(records, fields.readableBytes()).clear();
        source.skipTo(span.at());
        source.copy(span.sizeBytes(), records);
    }

    int recordCount() {
        return recordCount;
    }

    /// Completes the header, and returns the size of the batch.
    int finish() throws IOException {
        close();
        target.setInt(BatchLayout.LENGTH_AT, target.writerIndex() - BatchLayout.PREFIX_BYTES)
                .setInt(BatchLayout.LAST_OFFSET_DELTA_AT, recordCount - 1)
                .setLong(BatchLayout.BASE_TIMESTAMP_AT, baseTimestamp)
                .setLong(BatchLayout.MAX_TIMESTAMP_AT, maxTimestamp)
                .setInt(BatchLayout.RECORD_COUNT_AT, recordCount);
        target.setInt(BatchLayout.CRC_AT, new RecordBatchView().wrap(target, 0).computeCrc());
        return target.writerIndex();
    }

    @Override
    public void close() throws IOException {
        if (!closed) {
            closed = true;
            records.close();
        }
    }
}
