package dev.odradek.wire.legacy;

import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.LegacyBatches;
import dev.odradek.wire.record.LegacyRecord;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/// Converts the batches of one fetch response to message sets of magic 0 or 1, one partition at a
/// time: [#begin], [#add] for each batch, [#finish]. [LegacyBatches] shows the layout. Headers and
/// control batches are dropped.
///
/// A large compressed batch becomes several wrapper messages, and a message set may end within a
/// batch, so memory and time do not depend on the compression ratio. Records before the fetch
/// offset are dropped even from a wrapper, because some clients would deliver them again.
public final class DownConverter {
    private static final int WRAPPED_BYTES_MAX = 1024 * 1024;

    /// Limits the work for a response: the number of uncompressed bytes that may be processed for
    /// each byte of its size limit.
    private static final int WORK_PER_BYTE = 4;

    /// Skipping this many bytes of records before the fetch offset costs about as much as
    /// converting one byte.
    private static final int SKIPPED_PER_WORK = 4;

    /// The header checksum byte for the lz4 frames that we write in magic 0. Clients of magic 0
    /// expect a checksum that wrongly covers the frame's magic number too (KIP-57).
    private static final int MAGIC_0_LZ4_CHECKSUM = 0x1A;

    private static final int LZ4_CHECKSUM_AT = 6;

    private final byte magic;
    private final int responseBytesMax;
    private final int recordBytesMax;
    private final RecordCursor cursor;
    private final CRC32 crc = new CRC32();
    private long responseBytes;
    private long workBytes;

    // The state of the partition that is being converted.
    private ByteBuf messages = Unpooled.EMPTY_BUFFER;
    private long fetchOffset;
    private int bytesMax;
    private int records;
    // The work spent on skipping records before the fetch offset, less that spent on converting.
    // While it is positive, the limit on a response's work (WORK_PER_BYTE) does not end the message
    // set. Otherwise a consumer would get few records from deep within a batch, and the total cost
    // of skipping would be quadratic.
    private long owedWorkBytes;

    // The state of the batch that is being converted.
    private Compression compression = Compression.NONE;
    private int attributes;
    private boolean isFirst;

    // The inner messages of the next compressed wrapper message.
    private final ByteBuf wrapped = Unpooled.buffer(0);
    private int wrappedRecords;
    private long firstOffset;
    private long lastOffset;
    private long maxTimestamp;

    /// @param responseBytesMax the size limit of all message sets together, which is exceeded by at
    ///   most one message
    /// @param recordBytesMax the size limit of a decompressed record. A stored wrapper message of
    ///   magic 1 may decompress to a quarter of this size
    public DownConverter(byte magic, int responseBytesMax, int recordBytesMax) {
        this.magic = magic;
        this.responseBytesMax = responseBytesMax;
        this.recordBytesMax = recordBytesMax;
        this.cursor = new RecordCursor(Integer.MAX_VALUE, recordBytesMax);
    }

    /// Whether a batch has records for an old client. Needs only its header.
    public static boolean hasMessages(RecordBatchView batch) {
        return batch.magic() < BatchLayout.MAGIC || (!batch.isControl() && batch.recordCount() > 0);
    }

    /// Starts the message set of a partition.
    ///
    /// @param bytesMax the size limit of the message set. As in Kafka, it does not apply to the
    ///   first batch, which the conversion may have made larger than the limit
    public void begin(long fetchOffset, int bytesMax) {
        this.fetchOffset = fetchOffset;
        this.bytesMax = bytesMax;
        messages = Unpooled.buffer(0);
        records = 0;
        owedWorkBytes = 0;
    }

    /// Adds as much of a batch as fits. Throws the exceptions of [RecordCursor#next], after which
    /// the messages so far remain valid.
    ///
    /// @param batch has a verified CRC, and no records in zstd
    /// @return false if the message set is full, in which case it is not empty
    public boolean add(RecordBatchView batch) {
        isFirst = isEmpty();
        if (!hasMessages(batch)) {
            return true;
        }
        if (batch.magic() <= magic) {
            int at = messages.writerIndex();
            messages.writeBytes(batch.buffer(), batch.at(), batch.sizeBytes());
            return keep(at, 0);
        }
        compression = batch.compression();
        attributes = magic > 0 && batch.isLogAppendTime() ? BatchLayout.LOG_APPEND_TIME_BIT : 0;
        wrappedRecords = 0;
        return (batch.magic() == BatchLayout.MAGIC ? addRecords(batch) : addMessages(batch))
                && endWrapper();
    }

    /// Adds only the start of a message, from which a client concludes that its fetch size is too
    /// small for the batch.
    public void addIncomplete(RecordBatchView header) {
        int sizeBytes = Math.min(bytesMax, BatchLayout.sizeBytesMin(magic));
        messages.writeLong(fetchOffset).writeInt(header.sizeBytes() - BatchLayout.PREFIX_BYTES);
        messages.writeInt(0).writeByte(magic).writeZero(sizeBytes).writerIndex(sizeBytes);
    }

    /// Whether the current message set is empty.
    public boolean isEmpty() {
        return !messages.isReadable();
    }

    /// Returns the current message set, in a heap buffer of exactly its size.
    public ByteBuf finish() {
        return messages.capacity(messages.writerIndex());
    }

    /// Returns the number of converted records in the current message set.
    public int records() {
        return records;
    }

    /// Whether the response has reached its size limit, or the limit on the uncompressed bytes that
    /// may be processed for it.
    public boolean isFull() {
        return responseBytes >= responseBytesMax
                || workBytes >= (long) WORK_PER_BYTE * responseBytesMax;
    }

    /// Returns about how many uncompressed bytes were processed.
    public long workBytes() {
        return workBytes;
    }

    private boolean addRecords(RecordBatchView batch) {
        try (RecordCursor record = cursor.open(batch)) {
            while (record.next()) {
                if (isWanted(record.offset(), record.sizeBytes())
                        && !append(
                                record.offset(),
                                record.timestamp(),
                                record.key(),
                                record.value())) {
                    return false;
                }
            }
            return true;
        }
    }

    private boolean addMessages(RecordBatchView batch) {
        // Allow only a quarter of the record size limit, because all records of the batch are
        // decoded at once, and the objects of small records take several times their size.
        for (LegacyRecord record : LegacyBatches.records(batch, recordBytesMax / 4)) {
            if (isWanted(record.offset(), sizeOf(record.key()) + sizeOf(record.value()))
                    && !append(
                            record.offset(), record.timestampMs(), record.key(), record.value())) {
                return false;
            }
        }
        return true;
    }

    /// Returns whether a record is at or after the fetch offset, and counts the work of converting
    /// or skipping it.
    private boolean isWanted(long offset, int sizeBytes) {
        boolean isWanted = offset >= fetchOffset;
        int work =
                (BatchLayout.sizeBytesMin(magic) + sizeBytes) / (isWanted ? 1 : SKIPPED_PER_WORK);
        workBytes += work;
        owedWorkBytes += isWanted ? -work : work;
        return isWanted;
    }

    private boolean append(
            long offset, long timestamp, @Nullable ByteBuf key, @Nullable ByteBuf value) {
        if (compression == Compression.NONE) {
            return keep(writeMessage(messages, offset, timestamp, key, value), 1);
        }
        if (wrappedRecords++ == 0) {
            wrapped.clear();
            firstOffset = offset;
            maxTimestamp = timestamp;
        }
        lastOffset = offset;
        maxTimestamp = Math.max(maxTimestamp, timestamp);
        writeMessage(wrapped, magic == 0 ? offset : offset - firstOffset, timestamp, key, value);
        return wrapped.writerIndex() < Math.min(WRAPPED_BYTES_MAX, responseBytesMax)
                || endWrapper();
    }

    private boolean endWrapper() {
        int count = wrappedRecords;
        wrappedRecords = 0;
        if (count == 0) {
            return true;
        }
        int at = writeHeader(messages, lastOffset, attributes | compression.id(), maxTimestamp);
        int valueAt = messages.writeInt(-1).writeInt(0).writerIndex();
        Codec.of(compression).compress(wrapped, 0, wrapped.writerIndex(), messages);
        messages.setInt(valueAt - Integer.BYTES, messages.writerIndex() - valueAt);
        if (magic == 0 && compression == Compression.LZ4) {
            messages.setByte(valueAt + LZ4_CHECKSUM_AT, MAGIC_0_LZ4_CHECKSUM);
        }
        seal(messages, at);
        return keep(at, count);
    }

    /// Keeps the message that was just written at index `at` if it fits the message set, and
    /// otherwise removes it.
    ///
    /// @return whether another message may follow
    private boolean keep(int at, int convertedRecords) {
        if (!isFirst && messages.writerIndex() > bytesMax) {
            messages.writerIndex(at);
            return false;
        }
        records += convertedRecords;
        responseBytes += messages.writerIndex() - at;
        return !isFull() || (owedWorkBytes > 0 && responseBytes < responseBytesMax);
    }

    /// Appends a message to `target`, and returns the index at which it starts.
    private int writeMessage(
            ByteBuf target,
            long offset,
            long timestamp,
            @Nullable ByteBuf key,
            @Nullable ByteBuf value) {
        int at = writeHeader(target, offset, attributes, timestamp);
        writeBlob(target, key);
        writeBlob(target, value);
        seal(target, at);
        return at;
    }

    private int writeHeader(ByteBuf target, long offset, int messageAttributes, long timestamp) {
        int at = target.writerIndex();
        target.writeLong(offset).writeLong(0).writeByte(magic).writeByte(messageAttributes);
        if (magic > 0) {
            target.writeLong(timestamp);
        }
        return at;
    }

    /// Fills in the length and the CRC of the last message.
    private void seal(ByteBuf target, int at) {
        int sizeBytes = target.writerIndex() - at;
        crc.reset();
        crc.update(target.array(), at + BatchLayout.MAGIC_AT, sizeBytes - BatchLayout.MAGIC_AT);
        target.setInt(at + BatchLayout.LENGTH_AT, sizeBytes - BatchLayout.PREFIX_BYTES);
        target.setInt(at + BatchLayout.PREFIX_BYTES, (int) crc.getValue());
    }

    private static void writeBlob(ByteBuf target, @Nullable ByteBuf blob) {
        if (blob == null) {
            target.writeInt(-1);
        } else {
            target.writeInt(blob.readableBytes()).writeBytes(blob);
        }
    }

    private static int sizeOf(@Nullable ByteBuf blob) {
        return blob == null ? 0 : blob.readableBytes();
    }
}
