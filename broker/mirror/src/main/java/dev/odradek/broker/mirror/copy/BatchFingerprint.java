package dev.odradek.broker.mirror.copy;

import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Identifies a batch in a way that survives compaction, which thins each replica differently.
///
/// @param checksums of the last records, by offset
record BatchFingerprint(long producerId, Map<Long, Integer> checksums) {
    static final BatchFingerprint NONE = new BatchFingerprint(BatchLayout.NO_PRODUCER_ID, Map.of());

    private static final int RECORDS_MAX = 16;

    /// Returns the fingerprint of the first batch, or [#NONE] if it begins at or after `end`.
    static BatchFingerprint of(ByteBuf batches, long end) {
        var batch = new RecordBatchView().wrap(batches, batches.readerIndex());
        if (batch.baseOffset() >= end) {
            return NONE;
        }
        var checksums = new TreeMap<Long, Integer>();
        try (var record = RewrittenBatches.records(batch)) {
            while (record.next() && record.offset() < end) {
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
        return new BatchFingerprint(batch.producerId(), checksums);
    }

    private static long checksum(@Nullable ByteBuf bytes) {
        if (bytes == null) {
            return -1;
        }
        var crc = new CRC32C();
        crc.update(bytes.nioBuffer());
        return crc.getValue();
    }

    /// Whether the source's batch cannot be the origin of this one, the last of a copy.
    ///
    /// @param original covers the last offset of the copy, unless it begins at or after `end`
    /// @param rewritten `original` as it would be copied
    boolean contradicts(RecordBatchView original, ByteBuf rewritten, long end) {
        BatchFingerprint other = of(rewritten, end);
        var batch = new RecordBatchView().wrap(rewritten, rewritten.readerIndex());
        // The copy of a gap has neither records nor a producer.
        if (equals(NONE) || (original.isControl() ? original : batch).baseOffset() >= end) {
            return false;
        }
        boolean isForeignControl = original.isControl() && !batch.isControl();
        // Compaction keeps the last offset of a batch, except in the old formats.
        boolean endsElsewhere =
                original.magic() == BatchLayout.MAGIC && original.nextOffset() != end;
        return isForeignControl
                || endsElsewhere
                || producerId != other.producerId
                || checksums.entrySet().stream()
                        .anyMatch(own ->
                                !own.getValue()
                                        .equals(
                                                other.checksums.getOrDefault(
                                                        own.getKey(), own.getValue())));
    }
}
