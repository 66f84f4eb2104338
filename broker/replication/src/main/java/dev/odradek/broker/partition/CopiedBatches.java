package dev.odradek.broker.partition;

import dev.odradek.log.AppendOutcome.Rejected;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// Validates and appends the batches of a [CopyWrite], without decompressing them.
final class CopiedBatches {
    private final ByteBuf records;
    private final BatchScanner scanner = new BatchScanner();
    private long recordCount;

    CopiedBatches(ByteBuf records) {
        this.records = records;
    }

    long recordCount() {
        return recordCount;
    }

    /// Stamps the batches with the leader's epoch, and appends them as a follower would. The caller
    /// holds the write lock.
    ///
    /// @return the rejection, or null. The batches before one with a wrong checksum may have been
    ///   appended
    @Nullable Rejected appendTo(PartitionLog log, int leaderEpoch) {
        long nextOffset = log.logEndOffset();
        scanner.over(records);
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            String defect = defect(batch, nextOffset);
            if (defect != null) {
                return new Rejected(
                        ErrorCode.INVALID_RECORD,
                        "The copied batch at offset " + batch.baseOffset() + " " + defect);
            }
            batch.partitionLeaderEpoch(leaderEpoch);
            nextOffset = batch.nextOffset();
            recordCount += batch.recordCount();
        }
        if (scanner.end() != BatchScanner.End.COMPLETE) {
            return new Rejected(
                    ErrorCode.CORRUPT_MESSAGE,
                    "The copied batch from offset " + nextOffset + " is incomplete or malformed");
        }
        // The log never splits an append, and a segment is limited in both size and offsets.
        boolean fitsSegment =
                records.readableBytes() <= log.config().segments().segmentBytes()
                        && nextOffset - log.logEndOffset() <= Integer.MAX_VALUE;
        if (fitsSegment) {
            return append(log, records);
        }
        Rejected rejected = null;
        scanner.over(records);
        while (rejected == null && scanner.next()) {
            rejected = append(log, scanner.batch().slice());
        }
        return rejected;
    }

    private static @Nullable Rejected append(PartitionLog log, ByteBuf batches) {
        try {
            return log.appendAsFollower(batches) instanceof Rejected rejected ? rejected : null;
        } catch (MalformedBatchException e) {
            return new Rejected(
                    ErrorCode.INVALID_RECORD, "A copied marker is malformed: " + e.getMessage());
        }
    }

    private static @Nullable String defect(RecordBatchView batch, long nextOffset) {
        if (batch.magic() != BatchLayout.MAGIC) {
            return "has the old message format " + batch.magic();
        }
        if (batch.baseOffset() < nextOffset) {
            return "begins below offset " + nextOffset;
        }
        if (batch.nextOffset() <= batch.baseOffset()
                || batch.recordCount() < 0
                || batch.recordCount() > batch.nextOffset() - batch.baseOffset()) {
            return "has an invalid last offset or record count";
        }
        if (batch.hasProducerId() && batch.producerId() < TopicMirror.PRODUCER_ID_MIN) {
            return "has the producer ID " + batch.producerId() + ", which this cluster may issue";
        }
        return null;
    }
}
