package dev.odradek.broker.mirror.copy;

import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.DescribeProducersResponse.ProducerState;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.LegacyBatches;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// Batches of the source, rewritten for appending to the mirror at the same offsets: they are in
/// the current message format, and have the mirror's producer IDs.
///
/// @param end the offset after the last batch
/// @param sourceEpoch the source's leader epoch of the last batch, or -1
/// @param hasGaps whether the source has removed records in their range
record RewrittenBatches(ByteBuf bytes, long end, int sourceEpoch, boolean hasGaps) {
    /// The memory limit for decompressing a record, or a whole batch of an old format. Most batches
    /// are copied without decompression.
    private static final int DECOMPRESSED_BYTES_MAX = 64 << 20;

    /// Returns an empty batch that moves the end of the log to `end`.
    static RewrittenBatches gapUntil(long end) {
        ByteBuf bytes = Unpooled.buffer(BatchLayout.HEADER_BYTES);
        writeEmpty(end - 1, bytes);
        return new RewrittenBatches(bytes, end, BatchLayout.NO_LEADER_EPOCH, true);
    }

    /// Returns abort markers for the producers' transactions, at the offsets from `from` on. Like
    /// the other batches that have no original, they have no timestamp.
    static RewrittenBatches aborts(long from, Collection<ProducerState> producers) {
        ByteBuf bytes = Unpooled.buffer();
        long offset = from;
        for (ProducerState producer : producers) {
            try (var batch = new RecordBatchBuilder(bytes, Codec.NONE)) {
                batch.baseOffset(offset++)
                        .producer(
                                producer.producerId(),
                                (short) producer.producerEpoch(),
                                BatchLayout.NO_SEQUENCE);
                var abort = new EndTxnMarker(false, Math.max(0, producer.coordinatorEpoch()));
                ControlRecords.append(batch, BatchLayout.NO_TIMESTAMP, abort);
                batch.finish();
            }
        }
        return new RewrittenBatches(bytes, offset, BatchLayout.NO_LEADER_EPOCH, true);
    }

    /// Whether a batch of the copy was written by [#aborts].
    static boolean isOwnAbort(RecordBatchView batch) {
        return batch.isControl() && batch.maxTimestamp() == BatchLayout.NO_TIMESTAMP;
    }

    /// Rewrites the records at and after `from`, up to the first batch that is invalid or
    /// truncated.
    ///
    /// @param leaderEpoch the leader epoch in the fetch request. Batches of later epochs are
    ///   invalid: a leader that is deposed while it responds may send its successor's batches
    ///   (KAFKA-18723), which would hide a truncation
    /// @return null if there is no such record
    /// @throws MalformedBatchException if the first batch is invalid
    static @Nullable RewrittenBatches rewrite(
            ByteBuf records, long from, int leaderEpoch, TopicMirror mirror) {
        if (!records.isReadable()) {
            return null;
        }
        ByteBuf out = Unpooled.buffer(records.readableBytes());
        var scanner = new BatchScanner().over(records);
        var copy = new RecordBatchView();
        long end = from;
        int epoch = BatchLayout.NO_LEADER_EPOCH;
        boolean hasGaps = false;
        String defect = null;
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            defect = defect(batch, leaderEpoch);
            if (defect != null) {
                break;
            }
            if (batch.nextOffset() <= end) {
                continue;
            }
            int at = out.writerIndex();
            write(batch, end, out);
            if (copy.wrap(out, at).hasProducerId()) {
                out.setLong(at + BatchLayout.PRODUCER_ID_AT, mirror.shift(copy.producerId()));
                out.setInt(at + BatchLayout.CRC_AT, copy.computeCrc());
            }
            hasGaps |= Math.max(batch.recordCount(), copy.recordCount()) < copy.nextOffset() - end;
            end = copy.nextOffset();
            epoch = batch.partitionLeaderEpoch();
        }
        if (out.isReadable()) {
            return new RewrittenBatches(out, end, epoch, hasGaps);
        }
        if (defect != null || scanner.end() == BatchScanner.End.MALFORMED) {
            throw new MalformedBatchException(
                    0, defect != null ? defect : "invalid length or magic");
        }
        return null;
    }

    private static @Nullable String defect(RecordBatchView batch, int leaderEpoch) {
        if (leaderEpoch >= 0 && batch.partitionLeaderEpoch() > leaderEpoch) {
            return "epoch %s is above the leader's epoch %s"
                    .formatted(batch.partitionLeaderEpoch(), leaderEpoch);
        }
        return batch.isCrcValid() ? null : "wrong checksum";
    }

    private static void write(RecordBatchView batch, long from, ByteBuf out) {
        if (batch.magic() != BatchLayout.MAGIC) {
            write(upConverted(batch), from, out);
        } else if (batch.isControl() && !isMarker(batch)) {
            writeEmpty(batch.lastOffset(), out);
        } else if (batch.baseOffset() < from) {
            writeSuffix(batch, from, out);
        } else {
            out.writeBytes(batch.buffer(), batch.at(), batch.sizeBytes());
        }
    }

    private static RecordBatchView upConverted(RecordBatchView legacy) {
        ByteBuf converted = Unpooled.buffer();
        LegacyBatches.upConvert(legacy, DECOMPRESSED_BYTES_MAX, converted);
        return new RecordBatchView().wrap(converted, 0);
    }

    /// Opens a cursor that holds one record at a time, however large the batch is.
    static RecordCursor records(RecordBatchView batch) {
        return new RecordCursor(Integer.MAX_VALUE, DECOMPRESSED_BYTES_MAX).open(batch);
    }

    /// Whether a control batch ends a transaction, or did so before the cleaner emptied it.
    private static boolean isMarker(RecordBatchView batch) {
        if (!batch.hasProducerId() || !batch.isTransactional()) {
            return false;
        }
        try (var record = records(batch)) {
            return !record.next() || ControlRecords.endTxnMarker(record) != null;
        }
    }

    private static void writeEmpty(long offset, ByteBuf out) {
        try (var empty = new RecordBatchBuilder(out, Codec.NONE)) {
            empty.baseOffset(offset).lastOffset(offset).finish();
        }
    }

    /// Writes a batch without its records before offset `from`. DeleteRecords can move the source's
    /// log start into a batch, and the deleted records must not reappear in the copy.
    private static void writeSuffix(RecordBatchView batch, long from, ByteBuf out) {
        int skipped = (int) (from - batch.baseOffset());
        int sequence =
                batch.baseSequence() < 0
                        ? BatchLayout.NO_SEQUENCE
                        : (batch.baseSequence() + skipped) & Integer.MAX_VALUE;
        try (var record = records(batch);
                var suffix = new RecordBatchBuilder(out, Codec.of(batch.compression()))) {
            suffix.baseOffset(from)
                    .producer(batch.producerId(), batch.producerEpoch(), sequence)
                    .transactional(batch.isTransactional());
            if (batch.isLogAppendTime()) {
                suffix.logAppendTime(batch.maxTimestamp());
            }
            while (record.next()) {
                if (record.offset() >= from) {
                    suffix.append(record);
                }
            }
            suffix.lastOffset(batch.lastOffset()).finish();
        }
    }
}
