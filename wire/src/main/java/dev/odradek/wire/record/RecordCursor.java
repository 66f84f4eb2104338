package dev.odradek.wire.record;

import dev.odradek.wire.codec.Varints;
import dev.odradek.wire.compress.BoundedDecompressor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Iterates over the records of a magic 2 batch without allocating an object per record:
///
/// ```
/// try (var cursor = new RecordCursor(limit)) {
///     cursor.open(batch);
///     while (cursor.next()) { use(cursor.offset(), cursor.buffer(), cursor.valueAt(), cursor.valueSizeBytes()); }
/// }
/// ```
///
/// A record has the following layout. Varints are zigzag-encoded, and a negative size means null:
///
/// ```
/// length varint | attributes int8 | timestamp delta varlong | offset delta varint
///   | key size varint, key | value size varint, value
///   | header count varint, then per header: key size varint, key | value size varint, value
/// ```
///
/// A compressed batch is decompressed in chunks into a window that is at least as large as the
/// current record and is reused across batches. The content of [#buffer()] is valid until the next
/// call to [#next()]. For an uncompressed batch in contiguous memory, the window is the batch's own
/// buffer. Every length is checked against the bytes that are actually present.
public final class RecordCursor implements AutoCloseable {
    /// The size of the largest record that fits into an array, and the default of
    /// `max.decompressed.message.bytes`.
    public static final int RECORD_BYTES_MAX = Integer.MAX_VALUE - 8;

    private static final int CHUNK_BYTES = 16 * 1024;
    private static final int KEPT_WINDOW_BYTES = 1024 * 1024;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final long decompressedBytesMax;
    private final int decompressedRecordBytesMax;

    private byte[] chunk = new byte[0];
    private ByteBuf chunkView = Unpooled.EMPTY_BUFFER;
    private @Nullable BoundedDecompressor source;
    private ByteBuf window = Unpooled.EMPTY_BUFFER;
    // A view of the window's bytes at the same indexes, for fast single-byte reads.
    private ByteBuffer bytes = NOTHING;
    // Bytes before `next` have been consumed, and the available bytes end at `limit`. `windowAt` is
    // the position of the window's index 0 within the decompressed records.
    private int next;
    private int limit;
    private long windowAt;
    private boolean valuesKept;

    private long bytesMax;
    private int recordBytesMax;
    private long baseOffset;
    private long baseTimestamp;
    private long appendTimestamp;
    private boolean logAppendTime;
    private int recordCount;
    private int index;

    private int sizeBytes;
    private long timestampDelta;
    private int offsetDelta;
    private int keyAt;
    private int keySizeBytes;
    private int valueAt;
    private int valueSizeBytes;
    private int headersAt;
    private int bodyAt;
    private int lowestSizeBytes;
    private int headerCount;
    private int recordEndAt;

    private int headerIndex;
    private int nextHeaderAt;
    private int headerKeyAt;
    private int headerKeySizeBytes;
    private int headerValueAt;
    private int headerValueSizeBytes;

    /// @param decompressedBytesMax the maximum decompressed size of the records of one batch
    public RecordCursor(long decompressedBytesMax) {
        this(decompressedBytesMax, Integer.MAX_VALUE);
    }

    /// @param decompressedBytesMax the maximum decompressed size of the records of one batch
    /// @param decompressedRecordBytesMax the maximum size of a record in a compressed batch,
    ///   excluding its length field
    public RecordCursor(long decompressedBytesMax, int decompressedRecordBytesMax) {
        this.decompressedBytesMax = decompressedBytesMax;
        this.decompressedRecordBytesMax = decompressedRecordBytesMax;
    }

    /// Positions the cursor before the first record of a batch. The batch's bytes must remain valid
    /// while the cursor uses them.
    ///
    /// @return this
    /// @throws MalformedBatchException if the magic is not 2 or the compression type is unknown
    /// @throws dev.odradek.wire.compress.MalformedCompressionException if the start of the
    ///   compressed stream is malformed
    public RecordCursor open(RecordBatchView batch) {
        return open(batch, decompressedBytesMax, decompressedRecordBytesMax, true);
    }

    RecordCursor open(RecordBatchView batch, ValidationRules rules) {
        return open(batch, rules.decompressedBytesMax(), rules.recordBytesMax(), true);
    }

    /// Like [#open(RecordBatchView)], for reading numeric fields only. Keys, values and headers are
    /// validated and skipped without being buffered, so the window stays small regardless of record
    /// size. [#buffer()], [#key()], [#value()] and the header accessors must not be called.
    public RecordCursor openSkipping(RecordBatchView batch) {
        return open(batch, decompressedBytesMax, decompressedRecordBytesMax, false);
    }

    RecordCursor openSkipping(RecordBatchView batch, ValidationRules rules) {
        return open(batch, rules.decompressedBytesMax(), rules.recordBytesMax(), false);
    }

    private RecordCursor open(
            RecordBatchView batch, long bytesMax, int recordBytesMax, boolean valuesKept) {
        close();
        if (batch.magic() != BatchLayout.MAGIC) {
            throw new MalformedBatchException(
                    batch.at() + BatchLayout.MAGIC_AT,
                    "the record cursor does not support magic " + batch.magic());
        }
        this.valuesKept = valuesKept;
        this.bytesMax = bytesMax;
        this.recordBytesMax = batch.isCompressed() ? recordBytesMax : Integer.MAX_VALUE;
        baseOffset = batch.baseOffset();
        baseTimestamp = batch.baseTimestamp();
        logAppendTime = batch.isLogAppendTime();
        appendTimestamp = batch.maxTimestamp();
        recordCount = batch.recordCount();
        index = 0;
        // A buffer with several components is copied chunk by chunk, as if it were compressed.
        if (batch.isCompressed() || batch.buffer().nioBufferCount() != 1) {
            source =
                    BoundedDecompressor.open(
                            batch.compression(),
                            batch.buffer(),
                            batch.recordsAt(),
                            batch.recordsSizeBytes(),
                            bytesMax);
            if (chunk.length == 0) {
                chunk(new byte[CHUNK_BYTES]);
            }
            window = chunkView;
            bytes = ByteBuffer.wrap(chunk);
            next = 0;
            limit = 0;
            windowAt = 0;
        } else {
            window = batch.buffer();
            bytes = window.nioBuffer(0, batch.endAt());
            next = batch.recordsAt();
            limit = batch.endAt();
            windowAt = -next;
        }
        return this;
    }

    /// Advances to the next record.
    ///
    /// @return false after the last record, having verified that no bytes follow it
    /// @throws MalformedBatchException if a record is malformed or truncated, or bytes follow the
    ///   last record; the position counts from the start of the decompressed records
    /// @throws dev.odradek.wire.compress.MalformedCompressionException if the compressed stream is
    ///   corrupt
    /// @throws dev.odradek.wire.compress.DecompressionLimitException if the decompressed batch
    ///   exceeds its limit
    /// @throws OversizedRecordException if a compressed record exceeds its limit; the record is not
    ///   decompressed
    public boolean next() {
        if (index >= recordCount) {
            if (next < limit || fill()) {
                throw malformed("trailing bytes after the batch's " + recordCount + " records");
            }
            return false;
        }
        int length = varint();
        if (length < 0) {
            throw malformed("invalid record length " + length);
        }
        sizeBytes = length;
        if (source == null) {
            if (length > limit - next) {
                throw malformed(
                        "record of "
                                + length
                                + " bytes is truncated to "
                                + (limit - next)
                                + " bytes");
            }
        } else if (length > recordBytesMax) {
            throw new OversizedRecordException(length, recordBytesMax);
        } else if (valuesKept) {
            require(length);
        }
        if (length <= limit - next) {
            parseWithin(next + length);
        } else {
            parseAcross(position() + length);
        }
        recordEndAt = next;
        rewindHeaders();
        index++;
        return true;
    }

    /// Parses a record that is entirely within the window and ends at index `endAt`.
    private void parseWithin(int endAt) {
        ByteBuffer from = bytes;
        int at = next;
        if (at == endAt) {
            throw malformed("invalid record length 0");
        }
        at++; // Skips the unused attributes byte.
        timestampDelta = 0;
        for (int shift = 0, b = -1; b < 0; shift += 7) {
            if (at == endAt || shift == 7 * Varints.LONG_BYTES_MAX) {
                throw malformed("timestamp extends beyond its record");
            }
            b = from.get(at++);
            timestampDelta |= (b & 0x7FL) << shift;
        }
        timestampDelta = (timestampDelta >>> 1) ^ -(timestampDelta & 1);
        long packed = varintAt(from, at, endAt);
        offsetDelta = (int) (packed >> 32);
        bodyAt = (int) packed;
        packed = blobAt(from, bodyAt, endAt);
        keySizeBytes = (int) (packed >> 32);
        keyAt = (int) packed;
        lowestSizeBytes = Math.min(0, keySizeBytes);
        packed = blobAt(from, keyAt + Math.max(0, keySizeBytes), endAt);
        valueSizeBytes = (int) (packed >> 32);
        valueAt = (int) packed;
        lowestSizeBytes = Math.min(lowestSizeBytes, valueSizeBytes);
        packed = varintAt(from, valueAt + Math.max(0, valueSizeBytes), endAt);
        headerCount = (int) (packed >> 32);
        headersAt = (int) packed;
        at = headersAt;
        if (headerCount != 0) {
            at = headersWithin(from, at, endAt);
        }
        if (at != endAt) {
            throw malformed(
                    "record of "
                            + sizeBytes
                            + " bytes differs from the size of its fields by "
                            + (endAt - at)
                            + " bytes");
        }
        next = endAt;
    }

    private int headersWithin(ByteBuffer from, int headersFrom, int endAt) {
        int at = headersFrom;
        checkHeaderCount(endAt - at);
        for (int i = 0; i < headerCount; i++) {
            long packed = blobAt(from, at, endAt);
            int keySize = (int) (packed >> 32);
            if (keySize < 0) {
                throw malformed("header without a key");
            }
            packed = blobAt(from, (int) packed + keySize, endAt);
            int valueSize = (int) (packed >> 32);
            lowestSizeBytes = Math.min(lowestSizeBytes, valueSize);
            at = (int) packed + Math.max(0, valueSize);
        }
        return at;
    }

    /// Returns the validated size of a key or value in the upper 32 bits, and the index of its
    /// first byte in the lower 32 bits.
    private long blobAt(ByteBuffer from, int at, int endAt) {
        long packed = varintAt(from, at, endAt);
        if ((int) (packed >> 32) > endAt - (int) packed) {
            throw malformed(
                    "key or value of " + (packed >> 32) + " bytes extends beyond its record");
        }
        return packed;
    }

    /// Reads a varint that ends before `endAt`. Returns its value in the upper 32 bits, and the
    /// index after it in the lower 32 bits.
    private long varintAt(ByteBuffer from, int at, int endAt) {
        int index = at;
        int value = 0;
        for (int shift = 0; shift < 7 * Varints.INT_BYTES_MAX; shift += 7) {
            if (index >= endAt) {
                throw malformed("varint extends beyond its record");
            }
            int b = from.get(index++);
            value |= (b & 0x7F) << shift;
            if (b >= 0) {
                return (long) ((value >>> 1) ^ -(value & 1)) << 32 | index;
            }
        }
        throw malformed("varint of more than 5 bytes");
    }

    /// Parses a record that is only partly in the window and ends at `endAt`, measured like
    /// [#position()].
    private void parseAcross(long endAt) {
        nextByte(); // Skips the unused attributes byte.
        timestampDelta = varlong();
        offsetDelta = varint();
        bodyAt = next;
        lowestSizeBytes = 0;
        keySizeBytes = blobSize(endAt, "key");
        keyAt = next;
        skip(Math.max(0, keySizeBytes));
        valueSizeBytes = blobSize(endAt, "value");
        valueAt = next;
        skip(Math.max(0, valueSizeBytes));
        headerCount = varint();
        headersAt = next;
        checkHeaders(endAt);
        if (position() != endAt) {
            throw malformed(
                    "record of "
                            + sizeBytes
                            + " bytes differs from the size of its fields by "
                            + (endAt - position())
                            + " bytes");
        }
    }

    private void checkHeaderCount(long available) {
        // A header takes at least two bytes.
        if (headerCount < 0 || headerCount > available / 2) {
            throw malformed("invalid header count " + headerCount);
        }
    }

    private void checkHeaders(long endAt) {
        checkHeaderCount(endAt - position());
        for (int i = 0; i < headerCount; i++) {
            int keySize = blobSize(endAt, "header key");
            if (keySize < 0) {
                throw malformed("header without a key");
            }
            skip(keySize);
            skip(Math.max(0, blobSize(endAt, "header value")));
        }
    }

    private int blobSize(long endAt, String what) {
        int size = varint();
        if (size > endAt - position()) {
            throw malformed(
                    what
                            + " of "
                            + size
                            + " bytes extends beyond the end of its record ("
                            + endAt
                            + ")");
        }
        lowestSizeBytes = Math.min(lowestSizeBytes, size);
        return size;
    }

    /// The absolute offset of the current record.
    public long offset() {
        return baseOffset + offsetDelta;
    }

    public int offsetDelta() {
        return offsetDelta;
    }

    /// The timestamp of the current record in epoch ms, or the batch's log append time if it has
    /// one.
    public long timestamp() {
        return logAppendTime ? appendTimestamp : baseTimestamp + timestampDelta;
    }

    /// The record's stored timestamp, relative to the batch's base timestamp.
    public long timestampDelta() {
        return timestampDelta;
    }

    /// The size of the current record, excluding its length field.
    public int sizeBytes() {
        return sizeBytes;
    }

    /// The buffer that holds the key, value and headers; not owned by the caller, and valid until
    /// the next call to [#next()].
    public ByteBuf buffer() {
        return window;
    }

    /// Absolute index of the key in [#buffer()].
    public int keyAt() {
        return keyAt;
    }

    /// The size of the key; negative if the key is null.
    public int keySizeBytes() {
        return keySizeBytes;
    }

    public boolean hasKey() {
        return keySizeBytes >= 0;
    }

    /// Absolute index of the value in [#buffer()].
    public int valueAt() {
        return valueAt;
    }

    /// The size of the value; negative if the value is null.
    public int valueSizeBytes() {
        return valueSizeBytes;
    }

    public boolean hasValue() {
        return valueSizeBytes >= 0;
    }

    /// Returns the key as a new slice that is not retained and is valid until the next call to
    /// [#next()], or null if the record has no key.
    public @Nullable ByteBuf key() {
        return keySizeBytes < 0 ? null : window.slice(keyAt, keySizeBytes);
    }

    /// Returns the value as a new slice that is not retained and is valid until the next call to
    /// [#next()], or null if the record has no value.
    public @Nullable ByteBuf value() {
        return valueSizeBytes < 0 ? null : window.slice(valueAt, valueSizeBytes);
    }

    public int headerCount() {
        return headerCount;
    }

    /// Advances to the next header of the current record.
    ///
    /// @return false after the last header
    public boolean nextHeader() {
        if (headerIndex == headerCount) {
            return false;
        }
        // next() has already validated these sizes.
        int savedNext = next;
        next = nextHeaderAt;
        headerKeySizeBytes = varint();
        headerKeyAt = next;
        next += headerKeySizeBytes;
        headerValueSizeBytes = varint();
        headerValueAt = next;
        next += Math.max(0, headerValueSizeBytes);
        nextHeaderAt = next;
        next = savedNext;
        headerIndex++;
        return true;
    }

    /// Positions the cursor before the first header of the current record.
    public void rewindHeaders() {
        headerIndex = 0;
        nextHeaderAt = headersAt;
    }

    /// Key of the current header.
    public String headerKey() {
        return window.toString(headerKeyAt, headerKeySizeBytes, StandardCharsets.UTF_8);
    }

    /// Absolute index of the current header's key in [#buffer()].
    public int headerKeyAt() {
        return headerKeyAt;
    }

    public int headerKeySizeBytes() {
        return headerKeySizeBytes;
    }

    /// Absolute index of the current header's value in [#buffer()].
    public int headerValueAt() {
        return headerValueAt;
    }

    /// The size of the current header's value; negative if that value is null.
    public int headerValueSizeBytes() {
        return headerValueSizeBytes;
    }

    /// Returns the current header's value as a new slice that is not retained, or null if it has no
    /// value.
    public @Nullable ByteBuf headerValue() {
        return headerValueSizeBytes < 0 ? null : window.slice(headerValueAt, headerValueSizeBytes);
    }

    /// Whether the current record encodes a null with a size other than -1, which no correct client
    /// does.
    boolean hasInvalidNullSize() {
        return lowestSizeBytes < -1;
    }

    /// The absolute index of the key size field in [#buffer()]. Key, value and headers are in
    /// `[bodyAt, bodyEndAt)`.
    int bodyAt() {
        return bodyAt;
    }

    int bodyEndAt() {
        return recordEndAt;
    }

    /// The number of decompressed record bytes consumed so far.
    public long position() {
        return windowAt + next;
    }

    /// Releases the decompressor, if any. The cursor can be opened again.
    @Override
    public void close() {
        if (source != null) {
            source.close();
            source = null;
        }
        window = Unpooled.EMPTY_BUFFER;
        bytes = NOTHING;
        recordCount = 0;
        index = 0;
        next = 0;
        limit = 0;
        if (chunk.length > KEPT_WINDOW_BYTES) {
            chunk(new byte[0]);
        }
    }

    private byte nextByte() {
        if (next == limit && !fill()) {
            throw malformed("truncated records");
        }
        return bytes.get(next++);
    }

    private int varint() {
        int first = nextByte();
        if (first >= 0) {
            return (first >>> 1) ^ -(first & 1);
        }
        int value = first & 0x7F;
        for (int shift = 7; shift < 7 * Varints.INT_BYTES_MAX; shift += 7) {
            int b = nextByte();
            value |= (b & 0x7F) << shift;
            if (b >= 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw malformed("varint of more than 5 bytes");
    }

    private long varlong() {
        long value = 0;
        for (int shift = 0; shift < 7 * Varints.LONG_BYTES_MAX; shift += 7) {
            byte b = nextByte();
            value |= (b & 0x7FL) << shift;
            if (b >= 0) {
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw malformed("varint of more than 10 bytes");
    }

    private void skip(int count) {
        int left = count;
        while (left > limit - next) {
            left -= limit - next;
            next = limit;
            if (!fill()) {
                throw malformed("truncated records");
            }
        }
        next += left;
    }

    /// Refills a fully consumed window from the stream.
    ///
    /// @return false at the end of the stream
    private boolean fill() {
        if (source == null) {
            return false;
        }
        windowAt += limit;
        next = 0;
        limit = 0;
        int count = source.read(chunk, 0, chunk.length);
        limit = Math.max(0, count);
        return count > 0;
    }

    /// Ensures that the next `count` bytes are in the window. Moves the unread bytes to the front,
    /// and grows the window only when it is full of decompressed bytes, so a false record length
    /// cannot force a large allocation.
    private void require(int count) {
        BoundedDecompressor stream = source;
        if (limit - next >= count || stream == null) {
            return;
        }
        if (count > bytesMax - position()) {
            // Either the record length is wrong or the decompression limit is exceeded. Skipping
            // the bytes throws the matching exception without buffering them.
            skip(count);
        }
        windowAt += next;
        System.arraycopy(chunk, next, chunk, 0, limit - next);
        limit -= next;
        next = 0;
        while (limit < count) {
            if (limit == chunk.length) {
                chunk(Arrays.copyOf(chunk, grownSize(chunk.length)));
                window = chunkView;
                bytes = ByteBuffer.wrap(chunk);
            }
            int got = stream.read(chunk, limit, chunk.length - limit);
            if (got < 0) {
                throw malformed(
                        "record of " + count + " bytes is truncated to " + limit + " bytes");
            }
            limit += got;
        }
    }

    private void chunk(byte[] memory) {
        chunk = memory;
        chunkView = Unpooled.wrappedBuffer(memory);
    }

    private static int grownSize(int size) {
        return size > RECORD_BYTES_MAX / 2 ? RECORD_BYTES_MAX : size * 2;
    }

    private MalformedBatchException malformed(String what) {
        return new MalformedBatchException(position(), what);
    }
}
