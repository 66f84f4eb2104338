package dev.odradek.log;

import dev.odradek.base.time.Clock;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.TimestampType;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// The batches of one append, with their offset range, timestamps and validation result.
final class Append {
    /// The offsets that producers must leave, so that their transactions can still end.
    static final long MARKER_OFFSETS = 1L << 32;

    private final AppendOrigin origin;
    private final BatchScanner scanner = new BatchScanner();
    private ByteBuf records;
    private AppendOutcome.@Nullable Rejected rejection;
    private long firstOffset = -1;
    private long lastOffset = -1;
    private long maxTimestampMs = BatchLayout.NO_TIMESTAMP;
    private long logAppendTimeMs = BatchLayout.NO_TIMESTAMP;
    private boolean hasProducers;
    private boolean hasGaps;

    Append(ByteBuf records, AppendOrigin origin) {
        this.records = records;
        this.origin = origin;
    }

    /// Assigns offsets starting at `nextOffset`, the leader epoch and any log append time to the
    /// batches in place. The caller holds the write lock, so the times rise with the offsets.
    ///
    /// As in Kafka, they follow a clock that is set back. Keeping the highest time so far would let
    /// one time in the future stick to all later records, and so suspend their retention.
    ///
    /// @param type the topic's timestamp type, which may have changed since the validation
    void assignOffsets(long nextOffset, int leaderEpoch, TimestampType type, Clock clock) {
        long endOffsetMax = Long.MAX_VALUE - (origin == AppendOrigin.CLIENT ? MARKER_OFFSETS : 0);
        long offset = nextOffset;
        scanner.over(records);
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            if (batch.lastOffsetDelta() >= endOffsetMax - offset) {
                reject(
                        ErrorCode.POLICY_VIOLATION,
                        "the partition has no offsets left after offset "
                                + nextOffset
                                + "; write to another topic");
                return;
            }
            batch.baseOffset(offset);
            batch.partitionLeaderEpoch(leaderEpoch);
            if (type == TimestampType.LOG_APPEND_TIME || batch.isLogAppendTime()) {
                batch.logAppendTime(clock.wallMs());
            }
            track(batch);
            offset = batch.nextOffset();
        }
        if (scanner.end() != BatchScanner.End.COMPLETE) {
            reject(
                    ErrorCode.CORRUPT_MESSAGE,
                    "incomplete or malformed batch at byte " + scanner.position());
        }
    }

    /// Accepts the batches with their existing offsets.
    ///
    /// @param nextOffset the lowest offset at which the first batch may start
    void acceptOffsets(long nextOffset) {
        scanner.over(records);
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            long previous = Math.max(nextOffset - 1, lastOffset);
            boolean inOrder =
                    batch.magic() == BatchLayout.MAGIC
                            ? batch.baseOffset() > previous
                            : batch.lastOffset() > previous;
            if (!inOrder) {
                reject(
                        ErrorCode.OFFSET_OUT_OF_RANGE,
                        "out-of-order batch at offset "
                                + batch.baseOffset()
                                + ", expected at least "
                                + (previous + 1));
                return;
            }
            if (batch.nextOffset() <= previous) {
                // The CRC does not cover the base offset, so the last offset may even overflow.
                reject(
                        ErrorCode.CORRUPT_MESSAGE,
                        "the batch at offset " + batch.baseOffset() + " ends before it begins");
                return;
            }
            hasGaps |=
                    batch.magic() == BatchLayout.MAGIC
                            && batch.recordCount() < batch.lastOffset() - previous;
            track(batch);
        }
        if (scanner.end() == BatchScanner.End.MALFORMED) {
            reject(ErrorCode.CORRUPT_MESSAGE, "malformed batch at byte " + scanner.position());
        } else if (scanner.end() == BatchScanner.End.TRUNCATED) {
            records =
                    records.slice(
                            records.readerIndex(), scanner.position() - records.readerIndex());
        }
    }

    /// Whether [#acceptOffsets] has found offsets without a record.
    boolean hasGaps() {
        return hasGaps;
    }

    /// Verifies the CRC of each batch.
    ///
    /// @return the rejection, or null if all CRCs match
    AppendOutcome.@Nullable Rejected checkCrcs() {
        scanner.over(records);
        while (scanner.next()) {
            if (!scanner.batch().isCrcValid()) {
                return new AppendOutcome.Rejected(
                        ErrorCode.CORRUPT_MESSAGE,
                        "CRC mismatch in the batch at offset " + scanner.batch().baseOffset());
            }
        }
        return null;
    }

    private void track(RecordBatchView batch) {
        if (firstOffset < 0) {
            firstOffset =
                    batch.magic() == BatchLayout.MAGIC
                            ? batch.baseOffset()
                            // Finding the first offset of a legacy batch requires decompression, so
                            // use a lower bound: no batch spans more offsets than this.
                            : Math.max(0, batch.lastOffset() - Integer.MAX_VALUE);
        }
        lastOffset = batch.lastOffset();
        maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestamp());
        if (batch.isLogAppendTime()) {
            logAppendTimeMs = batch.maxTimestamp();
        }
        hasProducers |= batch.hasProducerId();
    }

    private void reject(ErrorCode error, String detail) {
        rejection = new AppendOutcome.Rejected(error, detail);
    }

    /// Returns the reason why the batches cannot be appended, or null if they can.
    AppendOutcome.@Nullable Rejected rejection(int segmentBytes) {
        // A follower accepts everything that the leader accepted, even if their settings differ.
        if (rejection == null
                && origin != AppendOrigin.REPLICATION
                && records.readableBytes() > segmentBytes) {
            reject(
                    ErrorCode.RECORD_LIST_TOO_LARGE,
                    "append of "
                            + records.readableBytes()
                            + " bytes exceeds segment.bytes of "
                            + segmentBytes);
        }
        return rejection;
    }

    LeaderEpochs assignTo(LeaderEpochs epochs) {
        LeaderEpochs assigned = epochs;
        scanner.over(records);
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            if (batch.magic() != BatchLayout.MAGIC) {
                assigned = LeaderEpochs.EMPTY;
            } else if (batch.partitionLeaderEpoch() >= 0) {
                assigned = assigned.confirm(batch.partitionLeaderEpoch(), batch.baseOffset());
            }
        }
        return assigned;
    }

    ByteBuf records() {
        return records;
    }

    AppendOrigin origin() {
        return origin;
    }

    boolean isEmpty() {
        return lastOffset < 0;
    }

    int sizeBytes() {
        return records.readableBytes();
    }

    long firstOffset() {
        return firstOffset;
    }

    long lastOffset() {
        return lastOffset;
    }

    long maxTimestampMs() {
        return maxTimestampMs;
    }

    long logAppendTimeMs() {
        return logAppendTimeMs;
    }

    boolean hasProducers() {
        return hasProducers;
    }
}
