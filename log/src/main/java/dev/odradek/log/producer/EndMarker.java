package dev.odradek.log.producer;

import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// The content of a transaction marker.
///
/// @param commit true for a commit, false for an abort
/// @param coordinatorEpoch the epoch of the coordinator that ended the transaction
/// @param timestampMs the timestamp of the control record, epoch ms
record EndMarker(boolean commit, int coordinatorEpoch, long timestampMs) {
    private static final short ABORT = 0;
    private static final short COMMIT = 1;
    private static final int KEY_BYTES = 4;
    private static final int VALUE_BYTES = 6;
    private static final int CONTROL_BYTES_MAX = 1024 * 1024;

    /// Returns the marker in a batch, or null if the batch is not a marker or the cleaner has
    /// emptied it.
    static @Nullable EndMarker of(RecordBatchView batch) {
        try (var cursor = new RecordCursor(CONTROL_BYTES_MAX)) {
            if (!cursor.open(batch).next()) {
                return null;
            }
            ByteBuf key = cursor.key();
            ByteBuf value = cursor.value();
            if (key == null
                    || value == null
                    || key.readableBytes() < KEY_BYTES
                    || value.readableBytes() < VALUE_BYTES) {
                return null;
            }
            short type = key.getShort(key.readerIndex() + Short.BYTES);
            if (type != ABORT && type != COMMIT) {
                return null;
            }
            return new EndMarker(
                    type == COMMIT,
                    value.getInt(value.readerIndex() + Short.BYTES),
                    cursor.timestamp());
        }
    }
}
