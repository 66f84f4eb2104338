package dev.odradek.log;

import dev.odradek.base.disk.FileLease;
import dev.odradek.log.producer.SequenceRange;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.BatchPosition;
import dev.odradek.log.segment.Segment;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.io.IOException;
import java.util.Objects;

/// Recognizes the retry of a batch whose client has set the timestamps again, as Sarama does after
/// a connection error. Only its records tell it from the first batch of a later producer.
final class RebuiltRetry {
    /// Bounds the time for which the comparison holds the log's lock. A larger retry is rejected.
    private static final long DECOMPRESSED_BYTES_MAX = 16 * 1024 * 1024;

    private RebuiltRetry() {}

    /// Whether `retry` has the keys, values and headers of `original`. Blocking; the caller holds
    /// the log's write lock.
    static boolean repeats(LogState state, RecordBatchView retry, SequenceRange original)
            throws IOException {
        state.lock.checkHeld();
        int index = state.segments.floor(original.lastOffset());
        if (index < 0) {
            return false;
        }
        Segment segment = state.segments.get(index);
        FileLease lease = segment.file().lease();
        try {
            BatchPosition found = segment.find(lease, original.lastOffset(), segment.sizeBytes());
            if (found == null || found.lastOffset() != original.lastOffset()) {
                return false;
            }
            try (var scan =
                    segment.scan(
                            lease,
                            found.position(),
                            segment.sizeBytes(),
                            BatchFileScan.LOOKUP_CHUNK_BYTES)) {
                return scan.nextWhole()
                        && scan.isWhole()
                        && haveSameRecords(
                                retry, scan.batch(), state.config.messages().recordBytesMax());
            }
        } finally {
            lease.release();
        }
    }

    private static boolean haveSameRecords(
            RecordBatchView retry, RecordBatchView stored, int recordBytesMax) {
        try (var one = new RecordCursor(DECOMPRESSED_BYTES_MAX, recordBytesMax);
                var other = new RecordCursor(DECOMPRESSED_BYTES_MAX, recordBytesMax)) {
            one.open(retry);
            other.open(stored);
            while (one.next()) {
                if (!other.next() || !isSameRecord(one, other)) {
                    return false;
                }
            }
            return !other.next();
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException
                | OversizedRecordException _) {
            // A topic may accept records unchecked.
            return false;
        }
    }

    private static boolean isSameRecord(RecordCursor one, RecordCursor other) {
        boolean isSame =
                Objects.equals(one.key(), other.key())
                        && Objects.equals(one.value(), other.value())
                        && one.headerCount() == other.headerCount();
        while (isSame && one.nextHeader() && other.nextHeader()) {
            isSame =
                    one.headerKey().equals(other.headerKey())
                            && Objects.equals(one.headerValue(), other.headerValue());
        }
        return isSame;
    }
}
