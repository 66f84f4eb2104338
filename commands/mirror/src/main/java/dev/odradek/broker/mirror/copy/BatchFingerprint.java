package dev.odradek.broker.mirror.copy;

import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Identifies a batch, so that the last batches of a copy can be compared with the source's. The
/// comparison tolerates compaction, which removes different records from each replica.
///
/// @param baseOffset negative for [#NONE] and [#UNREAD]
/// @param timestampMs the batch's highest timestamp, or -1
/// @param endsWithValue whether the batch's last offset has a record that is not a tombstone
/// @param checksums the checksums of the batch's last records, by offset
record BatchFingerprint(
        long baseOffset,
        long producerId,
        long timestampMs,
        boolean endsWithValue,
        Map<Long, Integer> checksums) {
    /// The copy's last batch is deleted.
    static final BatchFingerprint NONE = absent(-1);

    /// The target has not returned the copy's last batch, which may or may not exist.
    static final BatchFingerprint UNREAD = absent(-2);

    private static final int RECORDS_MAX = 16;

    private static BatchFingerprint absent(long baseOffset) {
        return new BatchFingerprint(
                baseOffset, BatchLayout.NO_PRODUCER_ID, BatchLayout.NO_TIMESTAMP, false, Map.of());
    }

    /// Returns the fingerprint of the first batch, or [#NONE] if it begins at or after `end`.
    static BatchFingerprint of(ByteBuf batches, long end) {
        var batch = new RecordBatchView().wrap(batches, batches.readerIndex());
        if (batch.baseOffset() >= end) {
            return NONE;
        }
        var checksums = new TreeMap<Long, Integer>();
        boolean endsWithValue = false;
        try (var record = RewrittenBatches.records(batch)) {
            while (record.next() && record.offset() < end) {
                endsWithValue = record.offset() == end - 1 && record.value() != null;
                checksums.put(
                        record.offset(),
                        Objects.hash(
                                record.timestamp(),
                                checksum(record.key()),
                                checksum(record.value())));
                if (checksums.size() > RECORDS_MAX) {
                    checksums.pollFirstEntry();
                }
            }
        }
        return new BatchFingerprint(
                batch.baseOffset(),
                batch.producerId(),
                batch.maxTimestamp(),
                endsWithValue,
                checksums);
    }

    private static long checksum(@Nullable ByteBuf bytes) {
        if (bytes == null) {
            return -1;
        }
        var crc = new CRC32C();
        crc.update(bytes.nioBuffer());
        return crc.getValue();
    }

    /// Whether the batch exists, but has no records.
    boolean isEmpty() {
        return baseOffset >= 0 && checksums.isEmpty();
    }

    /// Whether the source's batch proves that the histories differ: it cannot be the origin of this
    /// batch, which ends at `end`.
    ///
    /// @param original the source's first batch at or after the offsets of this one
    /// @param rewritten `original` as it would be copied
    boolean contradicts(
            RecordBatchView original, ByteBuf rewritten, long end, boolean isCompacted) {
        BatchFingerprint other = of(rewritten, end);
        var batch = new RecordBatchView().wrap(rewritten, rewritten.readerIndex());
        if ((original.isControl() ? original : batch).baseOffset() >= end) {
            return false;
        }
        // The source's batch must end where this one ends, because compaction keeps the last offset
        // of a batch, except in the old message formats.
        if (original.magic() == BatchLayout.MAGIC && original.nextOffset() != end) {
            return true;
        }
        if (checksums.isEmpty() && producerId == BatchLayout.NO_PRODUCER_ID) {
            // The copy's last batch has no records and no producer. Unless a cleaner has emptied
            // it, it stands for offsets without records or for a control batch that is not a
            // transaction marker. The source must then have no records there either, except those
            // that compaction removes from the end of a log.
            boolean isPlaceholder = baseOffset == end - 1 && timestampMs < 0;
            return isPlaceholder
                    && (isCompacted
                            ? other.endsWithValue && !original.isControl()
                            : !other.checksums.isEmpty());
        }
        boolean isForeignControl = original.isControl() && !batch.isControl();
        return isForeignControl
                || producerId != other.producerId
                || checksums.entrySet().stream()
                        .anyMatch(own ->
                                !own.getValue()
                                        .equals(
                                                other.checksums.getOrDefault(
                                                        own.getKey(), own.getValue())));
    }
}
