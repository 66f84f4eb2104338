package dev.odradek.wire.record;

import static dev.odradek.wire.record.BatchLayout.HEADER_BYTES;
import static dev.odradek.wire.record.BatchLayout.PREFIX_BYTES;

import dev.odradek.wire.codec.Varints;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// Writes one record batch of magic 2 at the writer index of a buffer, which the caller owns and
/// which grows as needed:
///
/// ```
/// var batch = new RecordBatchBuilder(target, Codec.NONE).baseOffset(17).leaderEpoch(3);
/// batch.append(timestampMs, key, value);
/// int sizeBytes = batch.finish();
/// ```
///
/// Batch properties may be set at any time before `finish`, except for the base offset, base
/// timestamp and delete horizon, which must be set before the first record. For the same input, the
/// bytes are identical to Kafka's, apart from differences between compression libraries.
public final class RecordBatchBuilder implements AutoCloseable {
    private final ByteBuf target;
    private final int startAt;
    private final Codec codec;
    // The buffer that records are written to: the target itself, or a private buffer that finish()
    // compresses.
    private final ByteBuf records;
    private final int recordsAt;

    private long baseOffset;
    private int leaderEpoch = BatchLayout.NO_LEADER_EPOCH;
    private long producerId = BatchLayout.NO_PRODUCER_ID;
    private short producerEpoch = BatchLayout.NO_PRODUCER_EPOCH;
    private int baseSequence = BatchLayout.NO_SEQUENCE;
    private boolean transactional;
    private boolean control;
    private boolean deleteHorizon;
    private boolean logAppendTime;
    private long logAppendTimeMs;
    private boolean baseTimestampKnown;
    private long baseTimestamp = BatchLayout.NO_TIMESTAMP;
    private long maxTimestamp = BatchLayout.NO_TIMESTAMP;
    private int lastOffsetDelta = -1;
    private int lastOffsetDeltaForced = -1;
    private int recordCount;
    private boolean finished;

    /// @param target receives the batch; the caller retains ownership
    public RecordBatchBuilder(ByteBuf target, Codec codec) {
        this.target = target;
        this.codec = codec;
        this.startAt = target.writerIndex();
        if (isCompressed()) {
            this.records = target.alloc().buffer();
        } else {
            target.writeZero(HEADER_BYTES);
            this.records = target;
        }
        this.recordsAt = records.writerIndex();
    }

    /// Sets the offset of the first record; the default is 0.
    public RecordBatchBuilder baseOffset(long baseOffset) {
        checkNoRecords("base offset");
        this.baseOffset = baseOffset;
        return this;
    }

    /// Sets the last offset of the batch, which may be after its last record, as in a compacted
    /// batch.
    public RecordBatchBuilder lastOffset(long lastOffset) {
        this.lastOffsetDeltaForced = Math.toIntExact(lastOffset - baseOffset);
        return this;
    }

    public RecordBatchBuilder leaderEpoch(int epoch) {
        this.leaderEpoch = epoch;
        return this;
    }

    /// @param baseSequence the sequence number of the first record, or -1 for none, as in markers
    ///   and some compacted batches
    public RecordBatchBuilder producer(long producerId, short epoch, int baseSequence) {
        this.producerId = producerId;
        this.producerEpoch = epoch;
        this.baseSequence = baseSequence;
        return this;
    }

    public RecordBatchBuilder transactional(boolean transactional) {
        this.transactional = transactional;
        return this;
    }

    public RecordBatchBuilder control(boolean control) {
        this.control = control;
        return this;
    }

    /// Sets the log append time, which applies to all records.
    public RecordBatchBuilder logAppendTime(long timestampMs) {
        this.logAppendTime = true;
        this.logAppendTimeMs = timestampMs;
        return this;
    }

    /// Sets the base for the timestamp deltas of the records; the default is the first record's
    /// timestamp.
    public RecordBatchBuilder baseTimestamp(long timestampMs) {
        checkNoRecords("base timestamp");
        this.baseTimestamp = timestampMs;
        this.baseTimestampKnown = true;
        return this;
    }

    /// Sets the time, in epoch ms, after which tombstones and markers in this batch may be removed.
    /// It replaces the base timestamp.
    public RecordBatchBuilder deleteHorizonMs(long timestampMs) {
        baseTimestamp(timestampMs);
        this.deleteHorizon = true;
        return this;
    }

    /// Appends a record at the next offset.
    ///
    /// @param key its readable bytes are copied, and its indexes are not moved
    /// @param value its readable bytes are copied, and its indexes are not moved
    public void append(long timestampMs, @Nullable ByteBuf key, @Nullable ByteBuf value) {
        append(nextOffset(), timestampMs, key, value, EncodedHeaders.NONE);
    }

    /// Appends a record at the next offset.
    public void append(long timestampMs, byte @Nullable [] key, byte @Nullable [] value) {
        append(nextOffset(), timestampMs, key, value, EncodedHeaders.NONE);
    }

    /// @param offset greater than the previous record's offset, and at least the base offset
    public void append(
            long offset,
            long timestampMs,
            byte @Nullable [] key,
            byte @Nullable [] value,
            EncodedHeaders headers) {
        int keySize = key == null ? -1 : key.length;
        int valueSize = value == null ? -1 : value.length;
        begin(offset, timestampMs, bodySizeBytes(keySize, valueSize, headers));
        Varints.writeInt(records, keySize);
        if (key != null) {
            records.writeBytes(key);
        }
        Varints.writeInt(records, valueSize);
        if (value != null) {
            records.writeBytes(value);
        }
        headers.writeTo(records);
    }

    /// @param offset greater than the previous record's offset, and at least the base offset
    public void append(
            long offset,
            long timestampMs,
            @Nullable ByteBuf key,
            @Nullable ByteBuf value,
            EncodedHeaders headers) {
        begin(offset, timestampMs, bodySizeBytes(sizeBytes(key), sizeBytes(value), headers));
        writeField(key);
        writeField(value);
        headers.writeTo(records);
    }

    /// Appends the current record of a cursor with its offset and timestamp. Key, value and headers
    /// are copied without being parsed.
    ///
    /// @param cursor a cursor opened with [RecordCursor#open]
    public void append(RecordCursor cursor) {
        append(cursor, cursor.offset(), cursor.timestamp());
    }

    /// Like [#append(RecordCursor)], with a different offset and timestamp.
    public void append(RecordCursor cursor, long offset, long timestampMs) {
        int bodyAt = cursor.bodyAt();
        int bodySize = cursor.bodyEndAt() - bodyAt;
        begin(offset, timestampMs, bodySize);
        records.writeBytes(cursor.buffer(), bodyAt, bodySize);
    }

    private void begin(long offset, long timestampMs, int bodySize) {
        if (finished) {
            throw new IllegalStateException("the batch is already finished");
        }
        if (offset < nextOffset()) {
            throw new IllegalArgumentException(
                    "record offset "
                            + offset
                            + " is not greater than the previous offset "
                            + (nextOffset() - 1));
        }
        int offsetDelta = Math.toIntExact(offset - baseOffset);
        if (!baseTimestampKnown) {
            baseTimestamp = timestampMs;
            baseTimestampKnown = true;
        }
        long timestampDelta = timestampMs - baseTimestamp;
        int sizeBytes =
                1 + Varints.sizeOfLong(timestampDelta) + Varints.sizeOfInt(offsetDelta) + bodySize;
        Varints.writeInt(records, sizeBytes);
        records.writeByte(0);
        Varints.writeLong(records, timestampDelta);
        Varints.writeInt(records, offsetDelta);
        lastOffsetDelta = offsetDelta;
        recordCount++;
        maxTimestamp = Math.max(maxTimestamp, timestampMs);
    }

    private static int sizeBytes(@Nullable ByteBuf field) {
        return field == null ? -1 : field.readableBytes();
    }

    private static int bodySizeBytes(int keySize, int valueSize, EncodedHeaders headers) {
        return Varints.sizeOfInt(keySize)
                + Math.max(0, keySize)
                + Varints.sizeOfInt(valueSize)
                + Math.max(0, valueSize)
                + headers.sizeBytes();
    }

    private void writeField(@Nullable ByteBuf field) {
        Varints.writeInt(records, sizeBytes(field));
        if (field != null) {
            records.writeBytes(field, field.readerIndex(), field.readableBytes());
        }
    }

    public int recordCount() {
        return recordCount;
    }

    /// The offset of the next appended record; the base offset while the batch is empty.
    public long nextOffset() {
        return baseOffset + lastOffsetDelta + 1;
    }

    /// The size of the batch if it were finished now, before any compression.
    public int estimatedSizeBytes() {
        return HEADER_BYTES + records.writerIndex() - recordsAt;
    }

    /// Returns [#estimatedSizeBytes()] as it would be after one more record without headers.
    ///
    /// @param keySizeBytes -1 for null
    /// @param valueSizeBytes -1 for null
    public int estimatedSizeBytesWith(long timestampMs, int keySizeBytes, int valueSizeBytes) {
        return estimatedSizeBytesWith(
                timestampMs, bodySizeBytes(keySizeBytes, valueSizeBytes, EncodedHeaders.NONE));
    }

    /// Returns [#estimatedSizeBytes()] as it would be after this record.
    public int estimatedSizeBytesWith(
            long timestampMs,
            @Nullable ByteBuf key,
            @Nullable ByteBuf value,
            EncodedHeaders headers) {
        return estimatedSizeBytesWith(
                timestampMs, bodySizeBytes(sizeBytes(key), sizeBytes(value), headers));
    }

    private int estimatedSizeBytesWith(long timestampMs, int bodySize) {
        long timestampDelta = baseTimestampKnown ? timestampMs - baseTimestamp : 0;
        int sizeBytes =
                1
                        + Varints.sizeOfLong(timestampDelta)
                        + Varints.sizeOfInt(lastOffsetDelta + 1)
                        + bodySize;
        return estimatedSizeBytes() + Varints.sizeOfInt(sizeBytes) + sizeBytes;
    }

    /// Compresses the records if required, and writes the header. A batch without records is
    /// written as a header only. Like the empty batches that the log cleaner writes, it preserves
    /// the offsets and the producer's sequence.
    ///
    /// @return the size of the whole batch, which ends at the target's writer index
    public int finish() {
        if (finished) {
            throw new IllegalStateException("the batch is already finished");
        }
        finished = true;
        if (isCompressed()) {
            try {
                target.writeZero(HEADER_BYTES);
                if (recordCount > 0) {
                    codec.compress(records, recordsAt, records.writerIndex() - recordsAt, target);
                }
            } finally {
                records.release();
            }
        }
        int sizeBytes = target.writerIndex() - startAt;
        writeHeader(sizeBytes);
        return sizeBytes;
    }

    private void writeHeader(int sizeBytes) {
        target.setLong(startAt + BatchLayout.BASE_OFFSET_AT, baseOffset);
        target.setInt(startAt + BatchLayout.LENGTH_AT, sizeBytes - PREFIX_BYTES);
        target.setInt(startAt + BatchLayout.LEADER_EPOCH_AT, leaderEpoch);
        target.setByte(startAt + BatchLayout.MAGIC_AT, BatchLayout.MAGIC);
        target.setShort(startAt + BatchLayout.ATTRIBUTES_AT, attributes());
        target.setInt(
                startAt + BatchLayout.LAST_OFFSET_DELTA_AT,
                lastOffsetDeltaForced >= 0 ? lastOffsetDeltaForced : Math.max(0, lastOffsetDelta));
        target.setLong(startAt + BatchLayout.BASE_TIMESTAMP_AT, baseTimestamp);
        target.setLong(
                startAt + BatchLayout.MAX_TIMESTAMP_AT,
                logAppendTime ? logAppendTimeMs : maxTimestamp);
        target.setLong(startAt + BatchLayout.PRODUCER_ID_AT, producerId);
        target.setShort(startAt + BatchLayout.PRODUCER_EPOCH_AT, producerEpoch);
        target.setInt(startAt + BatchLayout.BASE_SEQUENCE_AT, baseSequence);
        target.setInt(startAt + BatchLayout.RECORD_COUNT_AT, recordCount);
        int coveredBytes = sizeBytes - BatchLayout.ATTRIBUTES_AT;
        target.setInt(
                startAt + BatchLayout.CRC_AT,
                Checksums.crc32c(target, startAt + BatchLayout.ATTRIBUTES_AT, coveredBytes));
    }

    private boolean isCompressed() {
        return codec.compression() != Compression.NONE;
    }

    private int attributes() {
        return codec.compression().id()
                | (logAppendTime ? BatchLayout.LOG_APPEND_TIME_BIT : 0)
                | (transactional ? BatchLayout.TRANSACTIONAL_BIT : 0)
                | (control ? BatchLayout.CONTROL_BIT : 0)
                | (deleteHorizon ? BatchLayout.DELETE_HORIZON_BIT : 0);
    }

    /// Discards an unfinished batch and resets the target buffer's writer index to where the batch
    /// began. Does nothing after [#finish()].
    @Override
    public void close() {
        if (!finished) {
            finished = true;
            target.writerIndex(startAt);
            if (isCompressed()) {
                records.release();
            }
        }
    }

    private void checkNoRecords(String property) {
        if (recordCount > 0) {
            throw new IllegalStateException(property + " must be set before the first record");
        }
    }
}
