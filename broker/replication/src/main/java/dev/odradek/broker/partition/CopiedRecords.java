package dev.odradek.broker.partition;

import dev.odradek.log.LogConfig;
import dev.odradek.wire.compress.CodecUnavailableException;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import dev.odradek.wire.record.ValidationRules;
import org.jspecify.annotations.Nullable;

/// Checks that the records of copied batches can be read. Decompression would triple the cost of a
/// copy, so compressed records are checked only if the cleaner will need them.
///
/// The topic's rules for producers do not apply, because the source may have had others: any size,
/// timestamp or missing key is accepted. So are the records that this broker cannot decompress,
/// because they exceed its limit or it lacks their codec.
final class CopiedRecords {
    private static final int MARKER_BYTES_MAX = 1024;

    private final boolean areChecked;
    private final boolean isCompacted;
    private final long batchBytesMax;
    private final RecordCursor cursor;
    private long decompressedBytes;

    /// @param areChecked false to check only transaction markers
    CopiedRecords(LogConfig config, boolean areChecked) {
        this.areChecked = areChecked;
        this.isCompacted = config.compaction().enabled();
        this.batchBytesMax = ValidationRules.decompressedBytesMax(config.messages().bytesMax());
        this.cursor = new RecordCursor(batchBytesMax);
    }

    /// Returns the decompressed size of the records that were checked.
    long decompressedBytes() {
        return decompressedBytes;
    }

    /// Returns the end of a sentence about the batch, or null if its records are valid.
    @Nullable String defect(RecordBatchView batch) {
        if (batch.isControl() && !isMarker(batch)) {
            return "is a control batch, but not a valid transaction marker";
        }
        if (!areChecked || (batch.isCompressed() && !isCompacted)) {
            return null;
        }
        try (RecordCursor records = cursor.openSkipping(batch)) {
            checkOffsets(records, batch.lastOffsetDelta());
            decompressedBytes += records.position();
        } catch (MalformedBatchException | MalformedCompressionException e) {
            return "has malformed records (%s). To copy it anyway, set odradek.produce.records.checked=false in the target"
                    .formatted(e.getMessage());
        } catch (DecompressionLimitException | CodecUnavailableException _) {
            decompressedBytes += batchBytesMax;
        }
        return null;
    }

    /// Kafka stores an uncompressed batch whose offsets repeat, so only compaction, which stops at
    /// such a batch, is a reason to reject it.
    private void checkOffsets(RecordCursor records, int lastOffsetDelta) {
        long lowest = 0;
        while (records.next()) {
            int delta = records.offsetDelta();
            if (delta < lowest || delta > lastOffsetDelta) {
                throw new MalformedBatchException(
                        records.position(),
                        "offset delta %d is not between %d and %d"
                                .formatted(delta, lowest, lastOffsetDelta));
            }
            lowest = isCompacted ? delta + 1L : 0;
        }
    }

    /// Whether a control batch ends a transaction, or did so before the cleaner emptied it.
    private static boolean isMarker(RecordBatchView batch) {
        if (!batch.hasProducerId() || !batch.isTransactional()) {
            return false;
        }
        try (var records = new RecordCursor(MARKER_BYTES_MAX)) {
            return !records.open(batch).next()
                    || (ControlRecords.endTxnMarker(records) != null && !records.next());
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException
                | OversizedRecordException
                | CodecUnavailableException _) {
            return false;
        }
    }
}
