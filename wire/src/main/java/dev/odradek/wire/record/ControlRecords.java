package dev.odradek.wire.record;

import dev.odradek.wire.compress.Codec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/// Writes and reads the records of control batches:
///
/// ```
/// key:   version int16 (0) | type int16
/// value: ABORT and COMMIT: version int16 (0) | coordinator epoch int32
///        other types: the generated message of that name at version 0
/// ```
public final class ControlRecords {
    private static final short KEY_VERSION = 0;
    private static final int KEY_BYTES = 2 * Short.BYTES;
    private static final short MARKER_VERSION = 0;
    private static final int MARKER_BYTES = Short.BYTES + Integer.BYTES;

    /// The size of a batch with a transaction marker.
    public static final int MARKER_BATCH_BYTES = BatchLayout.HEADER_BYTES + 17;

    private ControlRecords() {}

    /// Marks the batch as a control batch and appends a record to it.
    ///
    /// @param value the record's value, including the version prefix if the type has one; its
    ///   readable bytes are copied, and its indexes are not moved
    public static void append(
            RecordBatchBuilder batch, long timestampMs, ControlRecordType type, ByteBuf value) {
        ByteBuf key = Unpooled.buffer(KEY_BYTES, KEY_BYTES);
        key.writeShort(KEY_VERSION).writeShort(type.id());
        batch.control(true);
        batch.append(timestampMs, key, value);
    }

    /// Marks the batch as a transactional control batch and appends the marker, which is its only
    /// record. The caller sets the offset, leader epoch and producer (without a sequence), and
    /// finishes the batch.
    public static void append(RecordBatchBuilder batch, long timestampMs, EndTxnMarker marker) {
        ByteBuf value = Unpooled.buffer(MARKER_BYTES, MARKER_BYTES);
        value.writeShort(MARKER_VERSION).writeInt(marker.coordinatorEpoch());
        batch.transactional(true);
        ControlRecordType type =
                marker.committed() ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        append(batch, timestampMs, type, value);
    }

    /// Builds a marker batch that ends a producer's transaction. Its offset and leader epoch are
    /// not set.
    public static ByteBuf markerBatch(
            long producerId, short producerEpoch, long timestampMs, EndTxnMarker marker) {
        ByteBuf target = Unpooled.buffer(MARKER_BATCH_BYTES);
        try (var batch = new RecordBatchBuilder(target, Codec.NONE)) {
            batch.producer(producerId, producerEpoch, BatchLayout.NO_SEQUENCE);
            append(batch, timestampMs, marker);
            batch.finish();
        }
        return target;
    }

    /// Returns the type of the current record of a cursor over a control batch.
    ///
    /// @return null for a type that this release does not know
    /// @throws MalformedBatchException if the key is not a valid control record key
    public static @Nullable ControlRecordType typeOf(RecordCursor record) {
        if (record.keySizeBytes() < KEY_BYTES) {
            throw new MalformedBatchException(
                    record.position(),
                    "control record key has invalid size " + record.keySizeBytes());
        }
        short version = record.buffer().getShort(record.keyAt());
        if (version < KEY_VERSION) {
            throw new MalformedBatchException(
                    record.position(), "control record key has invalid version " + version);
        }
        return ControlRecordType.of(record.buffer().getShort(record.keyAt() + Short.BYTES));
    }

    /// Returns the transaction marker in the current record of a cursor over a control batch.
    ///
    /// @return null if the control record has another type
    /// @throws MalformedBatchException if the key or value is malformed
    public static @Nullable EndTxnMarker endTxnMarker(RecordCursor record) {
        ControlRecordType type = typeOf(record);
        if (type != ControlRecordType.COMMIT && type != ControlRecordType.ABORT) {
            return null;
        }
        if (record.valueSizeBytes() < MARKER_BYTES
                || record.buffer().getShort(record.valueAt()) < MARKER_VERSION) {
            throw new MalformedBatchException(
                    record.position(),
                    "invalid end transaction marker of " + record.valueSizeBytes() + " bytes");
        }
        int coordinatorEpoch = record.buffer().getInt(record.valueAt() + Short.BYTES);
        return new EndTxnMarker(type == ControlRecordType.COMMIT, coordinatorEpoch);
    }
}
