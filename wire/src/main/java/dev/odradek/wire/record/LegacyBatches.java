package dev.odradek.wire.record;

import static dev.odradek.wire.record.BatchLayout.COMPRESSION_MASK;
import static dev.odradek.wire.record.BatchLayout.LENGTH_AT;
import static dev.odradek.wire.record.BatchLayout.NO_TIMESTAMP;
import static dev.odradek.wire.record.BatchLayout.PREFIX_BYTES;
import static dev.odradek.wire.record.BatchLayout.V0_KEY_AT;
import static dev.odradek.wire.record.BatchLayout.V1_KEY_AT;
import static dev.odradek.wire.record.BatchLayout.V1_TIMESTAMP_AT;

import dev.odradek.wire.compress.BoundedDecompressor;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the two older formats, which only exist in old data directories. In these formats each
/// batch is one message:
///
/// ```
/// offset int64 | length int32 | crc uint32 | magic int8 | attributes int8 | timestamp int64, magic 1 only
///   | key size int32, key | value size int32, value
/// ```
///
/// A compressed batch is a wrapper message without a key, whose value is the compressed
/// concatenation of the inner messages. The wrapper has the offset of the last inner message. Inner
/// offsets are absolute in magic 0 and start at 0 in magic 1. With log append time, all inner
/// messages take the wrapper's timestamp. Source: Kafka 4.3.1 AbstractLegacyRecordBatch.
public final class LegacyBatches {
    private LegacyBatches() {}

    /// Returns all records of a batch, in order.
    ///
    /// @param batch a batch of magic 0 or 1 whose CRC is verified or trusted
    /// @param decompressedBytesMax the maximum decompressed size
    /// @return at least one record
    /// @throws MalformedBatchException if the message or an inner message is malformed
    /// @throws dev.odradek.wire.compress.MalformedCompressionException if the compressed value is
    ///   corrupt
    /// @throws dev.odradek.wire.compress.DecompressionLimitException if the decompressed size
    ///   exceeds the limit
    public static List<LegacyRecord> records(RecordBatchView batch, long decompressedBytesMax) {
        return records(batch, decompressedBytesMax, Integer.MAX_VALUE);
    }

    /// Like [#records(RecordBatchView, long)], with a size limit for each message of a compressed
    /// batch.
    ///
    /// @throws OversizedRecordException if a message is larger than `recordBytesMax`
    public static List<LegacyRecord> records(
            RecordBatchView batch, long decompressedBytesMax, int recordBytesMax) {
        if (!batch.isCompressed()) {
            return List.of(
                    message(batch.buffer(), batch.at(), batch.endAt(), batch.maxTimestamp(), 0));
        }
        return innerRecords(batch, decompressedBytesMax, recordBytesMax);
    }

    /// Writes the records of a batch as one batch of magic 2, with the same offsets, timestamps,
    /// timestamp type and compression. Records of magic 0 still have no timestamp. Throws the same
    /// exceptions as [#records].
    ///
    /// @param target receives the batch at its writer index
    /// @return the size of the written batch
    public static int upConvert(RecordBatchView batch, long decompressedBytesMax, ByteBuf target) {
        List<LegacyRecord> records = records(batch, decompressedBytesMax);
        try (RecordBatchBuilder builder =
                new RecordBatchBuilder(target, Codec.of(batch.compression()))
                        .baseOffset(records.getFirst().offset())) {
            if (batch.isLogAppendTime()) {
                builder.logAppendTime(batch.maxTimestamp());
            }
            for (LegacyRecord record : records) {
                if (record.offset() < builder.nextOffset()) {
                    throw new MalformedBatchException(
                            batch.at(), "out-of-order message with offset " + record.offset());
                }
                builder.append(
                        record.offset(),
                        record.timestampMs(),
                        record.key(),
                        record.value(),
                        EncodedHeaders.NONE);
            }
            return builder.finish();
        }
    }

    private static List<LegacyRecord> innerRecords(
            RecordBatchView batch, long bytesMax, int recordBytesMax) {
        Compression compression = batch.compression();
        if (compression == Compression.ZSTD) {
            throw new MalformedBatchException(
                    batch.at(), "zstd is not supported with magic " + batch.magic());
        }
        LegacyRecord wrapper =
                message(batch.buffer(), batch.at(), batch.endAt(), batch.maxTimestamp(), 0);
        ByteBuf value = wrapper.value();
        if (value == null) {
            throw new MalformedBatchException(batch.at(), "compressed message without a value");
        }
        ByteBuf inner = decompress(batch.magic(), compression, value, bytesMax);
        List<Integer> starts = new ArrayList<>();
        int at = 0;
        while (inner.writerIndex() - at >= PREFIX_BYTES) {
            int sizeBytes = innerSizeBytes(inner, at);
            if (sizeBytes > inner.writerIndex() - at) {
                break;
            }
            if (sizeBytes - PREFIX_BYTES > recordBytesMax) {
                throw new OversizedRecordException(sizeBytes - PREFIX_BYTES, recordBytesMax);
            }
            starts.add(at);
            at += sizeBytes;
        }
        if (starts.isEmpty()) {
            throw new MalformedBatchException(
                    batch.at(), "compressed message without inner messages");
        }
        long baseOffset = innerBaseOffset(batch, inner.getLong(starts.getLast()));
        long outerTimestamp = batch.isLogAppendTime() ? batch.maxTimestamp() : NO_TIMESTAMP;
        List<LegacyRecord> records = new ArrayList<>(starts.size());
        for (int start : starts) {
            int endAt = start + innerSizeBytes(inner, start);
            int attributes = inner.getByte(start + BatchLayout.LEGACY_ATTRIBUTES_AT);
            if ((attributes & COMPRESSION_MASK) != 0) {
                throw new MalformedBatchException(start, "nested compressed message");
            }
            boolean timed = inner.getByte(start + BatchLayout.MAGIC_AT) == 1;
            long timestampMs = timed ? inner.getLong(start + V1_TIMESTAMP_AT) : NO_TIMESTAMP;
            if (timed && batch.isLogAppendTime()) {
                timestampMs = outerTimestamp;
            }
            records.add(message(inner, start, endAt, timestampMs, baseOffset));
        }
        return records;
    }

    // Decompresses into unpooled heap memory, so that callers need not release it. The cost is
    // acceptable because legacy records are rarely read.
    private static ByteBuf decompress(
            byte magic, Compression compression, ByteBuf value, long bytesMax) {
        int at = value.readerIndex();
        int sizeBytes = value.readableBytes();
        ByteBuf target = UnpooledByteBufAllocator.DEFAULT.heapBuffer();
        try (BoundedDecompressor stream =
                magic == 0
                        ? BoundedDecompressor.openMagic0(
                                compression, value, at, sizeBytes, bytesMax)
                        : BoundedDecompressor.open(compression, value, at, sizeBytes, bytesMax)) {
            stream.drainTo(target);
        }
        return target;
    }

    private static long innerBaseOffset(RecordBatchView batch, long lastInnerOffset) {
        // Old versions of librdkafka left the wrapper's offset at 0.
        if (batch.magic() == 0 || batch.lastOffset() == 0) {
            return 0;
        }
        if (batch.lastOffset() < lastInnerOffset) {
            throw new MalformedBatchException(
                    batch.at(),
                    "wrapper offset "
                            + batch.lastOffset()
                            + " is below inner offset "
                            + lastInnerOffset);
        }
        return batch.lastOffset() - lastInnerOffset;
    }

    private static int innerSizeBytes(ByteBuf inner, int at) {
        int length = inner.getInt(at + LENGTH_AT);
        if (length < BatchLayout.V0_BYTES_MIN - PREFIX_BYTES) {
            throw new MalformedBatchException(at + LENGTH_AT, "invalid message length " + length);
        }
        return length > Integer.MAX_VALUE - PREFIX_BYTES
                ? Integer.MAX_VALUE
                : length + PREFIX_BYTES;
    }

    private static LegacyRecord message(
            ByteBuf buffer, int at, int endAt, long timestampMs, long baseOffset) {
        byte magic = buffer.getByte(at + BatchLayout.MAGIC_AT);
        if (magic != 0 && magic != 1) {
            throw new MalformedBatchException(
                    at + BatchLayout.MAGIC_AT, "invalid message magic " + magic);
        }
        int keySizeAt = at + (magic == 0 ? V0_KEY_AT : V1_KEY_AT);
        ByteBuf key = blob(buffer, keySizeAt, endAt);
        int valueSizeAt = keySizeAt + Integer.BYTES + (key == null ? 0 : key.readableBytes());
        ByteBuf value = blob(buffer, valueSizeAt, endAt);
        return new LegacyRecord(baseOffset + buffer.getLong(at), timestampMs, key, value);
    }

    private static @Nullable ByteBuf blob(ByteBuf buffer, int sizeAt, int endAt) {
        int available = endAt - sizeAt - Integer.BYTES;
        int size = available < 0 ? Integer.MAX_VALUE : buffer.getInt(sizeAt);
        if (size > available) {
            throw new MalformedBatchException(
                    sizeAt, "key or value extends beyond the end of its message");
        }
        return size < 0 ? null : buffer.slice(sizeAt + Integer.BYTES, size);
    }
}
