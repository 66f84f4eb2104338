package dev.odradek.wire.record;

import static dev.odradek.wire.record.BatchLayout.ATTRIBUTES_AT;
import static dev.odradek.wire.record.BatchLayout.BASE_OFFSET_AT;
import static dev.odradek.wire.record.BatchLayout.BASE_SEQUENCE_AT;
import static dev.odradek.wire.record.BatchLayout.BASE_TIMESTAMP_AT;
import static dev.odradek.wire.record.BatchLayout.COMPRESSION_MASK;
import static dev.odradek.wire.record.BatchLayout.CONTROL_BIT;
import static dev.odradek.wire.record.BatchLayout.CRC_AT;
import static dev.odradek.wire.record.BatchLayout.DELETE_HORIZON_BIT;
import static dev.odradek.wire.record.BatchLayout.HEADER_BYTES;
import static dev.odradek.wire.record.BatchLayout.LAST_OFFSET_DELTA_AT;
import static dev.odradek.wire.record.BatchLayout.LEADER_EPOCH_AT;
import static dev.odradek.wire.record.BatchLayout.LEGACY_ATTRIBUTES_AT;
import static dev.odradek.wire.record.BatchLayout.LEGACY_CRC_AT;
import static dev.odradek.wire.record.BatchLayout.LENGTH_AT;
import static dev.odradek.wire.record.BatchLayout.LOG_APPEND_TIME_BIT;
import static dev.odradek.wire.record.BatchLayout.MAGIC_AT;
import static dev.odradek.wire.record.BatchLayout.MAX_TIMESTAMP_AT;
import static dev.odradek.wire.record.BatchLayout.NO_LEADER_EPOCH;
import static dev.odradek.wire.record.BatchLayout.NO_PRODUCER_EPOCH;
import static dev.odradek.wire.record.BatchLayout.NO_PRODUCER_ID;
import static dev.odradek.wire.record.BatchLayout.NO_SEQUENCE;
import static dev.odradek.wire.record.BatchLayout.NO_TIMESTAMP;
import static dev.odradek.wire.record.BatchLayout.PREFIX_BYTES;
import static dev.odradek.wire.record.BatchLayout.PRODUCER_EPOCH_AT;
import static dev.odradek.wire.record.BatchLayout.PRODUCER_ID_AT;
import static dev.odradek.wire.record.BatchLayout.RECORD_COUNT_AT;
import static dev.odradek.wire.record.BatchLayout.TRANSACTIONAL_BIT;
import static dev.odradek.wire.record.BatchLayout.V1_TIMESTAMP_AT;

import dev.odradek.wire.compress.Compression;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/// A reusable view of one record batch in a buffer; see [BatchLayout] for the layout. It can be
/// moved from batch to batch, and no accessor allocates. It does not retain the buffer or move its
/// indexes, and is valid only as long as the bytes are.
///
/// Batches of magic 0 and 1 are also supported. Their offset field holds the offset of the *last*
/// record, and they have no producer, no leader epoch, no record count (0 here; use
/// [LegacyBatches]) and no header fields after the attributes.
public final class RecordBatchView {
    private ByteBuf buffer = Unpooled.EMPTY_BUFFER;
    private int at;
    private byte magic;

    /// Positions the view on a complete batch.
    ///
    /// @param buffer the buffer, which is read up to its writer index
    /// @param at the absolute index of the batch's first byte
    /// @return this
    /// @throws MalformedBatchException if there is no complete batch: the header is truncated, the
    ///   magic is unknown, or the length is too short for the magic or exceeds the available bytes
    public RecordBatchView wrap(ByteBuf buffer, int at) {
        int sizeBytes = checkedSizeBytes(buffer, at);
        if (sizeBytes > buffer.writerIndex() - at) {
            throw new MalformedBatchException(
                    at + LENGTH_AT,
                    "batch of "
                            + sizeBytes
                            + " bytes is truncated to "
                            + (buffer.writerIndex() - at)
                            + " bytes");
        }
        return set(buffer, at);
    }

    /// Positions the view on a batch of which only the header needs to be present. Methods that
    /// read beyond the header must not be called: those that access the records, compute the CRC,
    /// or set the log append time.
    ///
    /// @throws MalformedBatchException if the header is truncated, the magic is unknown, or the
    ///   length is too short for the magic
    public RecordBatchView wrapHeader(ByteBuf buffer, int at) {
        checkedSizeBytes(buffer, at);
        return set(buffer, at);
    }

    RecordBatchView set(ByteBuf buffer, int at) {
        this.buffer = buffer;
        this.at = at;
        this.magic = buffer.getByte(at + MAGIC_AT);
        return this;
    }

    private static int checkedSizeBytes(ByteBuf buffer, int at) {
        int available = buffer.writerIndex() - at;
        if (at < 0 || available < BatchLayout.ANY_MAGIC_BYTES) {
            throw new MalformedBatchException(
                    at, "truncated batch header of " + available + " bytes");
        }
        byte magic = buffer.getByte(at + MAGIC_AT);
        int sizeBytesMin = BatchLayout.sizeBytesMin(magic);
        if (sizeBytesMin < 0) {
            throw new MalformedBatchException(at + MAGIC_AT, "unknown magic " + magic);
        }
        int length = buffer.getInt(at + LENGTH_AT);
        if (length < sizeBytesMin - PREFIX_BYTES || length > Integer.MAX_VALUE - PREFIX_BYTES) {
            throw new MalformedBatchException(
                    at + LENGTH_AT, "invalid batch length " + length + " for magic " + magic);
        }
        if (available < sizeBytesMin) {
            throw new MalformedBatchException(
                    at, "truncated batch header of " + available + " bytes");
        }
        return length + PREFIX_BYTES;
    }

    /// The buffer that contains the batch; not owned by the view.
    public ByteBuf buffer() {
        return buffer;
    }

    /// The absolute index of the batch's first byte in [#buffer()].
    public int at() {
        return at;
    }

    /// The absolute index after the batch's last byte.
    public int endAt() {
        return at + sizeBytes();
    }

    /// The absolute index of the first byte after the header, where the records begin.
    public int recordsAt() {
        return at + HEADER_BYTES;
    }

    /// The size of the records as stored, whether compressed or not.
    public int recordsSizeBytes() {
        return sizeBytes() - HEADER_BYTES;
    }

    /// Returns the whole batch as a slice that shares the bytes and is not retained.
    public ByteBuf slice() {
        return buffer.slice(at, sizeBytes());
    }

    /// The offset of the first record. For magic 0 and 1, the offset of the last record.
    public long baseOffset() {
        return buffer.getLong(at + BASE_OFFSET_AT);
    }

    /// The offset of the last record, even if compaction has removed that record.
    public long lastOffset() {
        return magic == 2 ? baseOffset() + lastOffsetDelta() : baseOffset();
    }

    /// The offset after the last record.
    public long nextOffset() {
        return lastOffset() + 1;
    }

    public int lastOffsetDelta() {
        return magic == 2 ? buffer.getInt(at + LAST_OFFSET_DELTA_AT) : 0;
    }

    /// The size of the whole batch, including the offset and length fields.
    public int sizeBytes() {
        return PREFIX_BYTES + buffer.getInt(at + LENGTH_AT);
    }

    public int partitionLeaderEpoch() {
        return magic == 2 ? buffer.getInt(at + LEADER_EPOCH_AT) : NO_LEADER_EPOCH;
    }

    public byte magic() {
        return magic;
    }

    /// The stored checksum: the CRC-32C of everything after it (CRC-32 for magic 0 and 1).
    public int crc() {
        return buffer.getInt(at + (magic == 2 ? CRC_AT : LEGACY_CRC_AT));
    }

    /// Computes the checksum of the current bytes without modifying them.
    public int computeCrc() {
        return magic == 2
                ? Checksums.crc32c(buffer, at + ATTRIBUTES_AT, sizeBytes() - ATTRIBUTES_AT)
                : Checksums.crc32(buffer, at + MAGIC_AT, sizeBytes() - MAGIC_AT);
    }

    public boolean isCrcValid() {
        return crc() == computeCrc();
    }

    /// All attribute bits: 16 for magic 2, otherwise 8.
    public int attributes() {
        return magic == 2
                ? buffer.getUnsignedShort(at + ATTRIBUTES_AT)
                : buffer.getUnsignedByte(at + LEGACY_ATTRIBUTES_AT);
    }

    /// @throws MalformedBatchException if the compression type is unknown; use [#compressionId()]
    ///   for an untrusted batch
    public Compression compression() {
        Compression compression = Compression.of(compressionId());
        if (compression == null) {
            throw new MalformedBatchException(
                    at + ATTRIBUTES_AT, "unknown compression type " + compressionId());
        }
        return compression;
    }

    public int compressionId() {
        return attributes() & COMPRESSION_MASK;
    }

    public boolean isCompressed() {
        return compressionId() != 0;
    }

    public boolean isTransactional() {
        return magic == 2 && (attributes() & TRANSACTIONAL_BIT) != 0;
    }

    public boolean isControl() {
        return magic == 2 && (attributes() & CONTROL_BIT) != 0;
    }

    public boolean isLogAppendTime() {
        return magic > 0 && (attributes() & LOG_APPEND_TIME_BIT) != 0;
    }

    /// Whether the base timestamp is a delete horizon, which the cleaner sets to the time when
    /// tombstones and markers in the batch may be removed.
    public boolean hasDeleteHorizon() {
        return magic == 2 && (attributes() & DELETE_HORIZON_BIT) != 0;
    }

    /// The time in epoch ms after which tombstones in this batch may be removed; -1 if it is not
    /// set.
    public long deleteHorizonMs() {
        return hasDeleteHorizon() ? baseTimestamp() : NO_TIMESTAMP;
    }

    /// The base of the records' timestamp deltas in epoch ms; -1 for magic 0.
    public long baseTimestamp() {
        return switch (magic) {
            case 2 -> buffer.getLong(at + BASE_TIMESTAMP_AT);
            case 1 -> buffer.getLong(at + V1_TIMESTAMP_AT);
            default -> NO_TIMESTAMP;
        };
    }

    /// The largest record timestamp, or the log append time, in epoch ms; -1 if the batch has no
    /// timestamp.
    public long maxTimestamp() {
        return magic == 2 ? buffer.getLong(at + MAX_TIMESTAMP_AT) : baseTimestamp();
    }

    /// The producer ID, or -1 if the batch has none.
    public long producerId() {
        return magic == 2 ? buffer.getLong(at + PRODUCER_ID_AT) : NO_PRODUCER_ID;
    }

    public boolean hasProducerId() {
        return producerId() > NO_PRODUCER_ID;
    }

    public short producerEpoch() {
        return magic == 2 ? buffer.getShort(at + PRODUCER_EPOCH_AT) : NO_PRODUCER_EPOCH;
    }

    /// The sequence number of the first record, or -1 if the batch has none.
    public int baseSequence() {
        return magic == 2 ? buffer.getInt(at + BASE_SEQUENCE_AT) : NO_SEQUENCE;
    }

    /// The sequence number of the last record, wrapping from 2^31-1 to 0, or -1 if the batch has
    /// none.
    public int lastSequence() {
        int base = baseSequence();
        return base == NO_SEQUENCE ? NO_SEQUENCE : (base + lastOffsetDelta()) & Integer.MAX_VALUE;
    }

    /// The number of records; 0 for a batch that the cleaner has emptied, and for magic 0 and 1.
    public int recordCount() {
        return magic == 2 ? buffer.getInt(at + RECORD_COUNT_AT) : 0;
    }

    /// Sets the base offset in place; the CRC does not cover it. For magic 0 and 1 this is the last
    /// offset.
    public void baseOffset(long baseOffset) {
        buffer.setLong(at + BASE_OFFSET_AT, baseOffset);
    }

    /// Sets the leader epoch in place; the CRC does not cover it. Does nothing for magic 0 and 1,
    /// which have no leader epoch.
    public void partitionLeaderEpoch(int epoch) {
        if (magic == 2) {
            buffer.setInt(at + LEADER_EPOCH_AT, epoch);
        }
    }

    /// Switches the batch to log append time, and adjusts the CRC without reading the records.
    /// Magic 2 only.
    ///
    /// @param timestampMs the new timestamp of all its records
    public void logAppendTime(long timestampMs) {
        attributes(attributes() | LOG_APPEND_TIME_BIT);
        maxTimestamp(timestampMs);
    }

    /// Sets all attribute bits in place, and adjusts the CRC. Magic 2 only.
    void attributes(int attributes) {
        flip(ATTRIBUTES_AT, (long) (attributes ^ attributes()) << (Long.SIZE - Short.SIZE));
    }

    /// Sets the max timestamp in place, and adjusts the CRC. Magic 2 only.
    void maxTimestamp(long timestampMs) {
        flip(MAX_TIMESTAMP_AT, timestampMs ^ maxTimestamp());
    }

    /// Inverts some bits of the eight header bytes at `fieldAt`. An invalid CRC stays invalid.
    private void flip(int fieldAt, long bits) {
        if (bits != 0) {
            buffer.setLong(at + fieldAt, buffer.getLong(at + fieldAt) ^ bits);
            buffer.setInt(at + CRC_AT, Checksums.patchCrc32c(crc(), bits, sizeBytes() - fieldAt));
        }
    }

    @Override
    public String toString() {
        if (buffer.capacity() == 0) {
            return "RecordBatchView(nothing)";
        }
        return "RecordBatchView(offsets "
                + baseOffset()
                + ".."
                + lastOffset()
                + ", "
                + sizeBytes()
                + " bytes, magic "
                + magic
                + ", epoch "
                + partitionLeaderEpoch()
                + ", records "
                + recordCount()
                + ", attributes 0x"
                + Integer.toHexString(attributes())
                + ", producer "
                + producerId()
                + "/"
                + producerEpoch()
                + "/"
                + baseSequence()
                + ")";
    }
}
