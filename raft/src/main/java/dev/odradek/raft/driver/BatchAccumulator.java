package dev.odradek.raft.driver;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.TaskLock;
import dev.odradek.raft.record.RecordSerde;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.BatchCodec;
import dev.odradek.raft.store.MetadataBatch;
import dev.odradek.raft.store.QuorumRecord;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Accumulates the records that the leader appends. Offsets are assigned immediately, and a task on
/// the quorum's task queue writes the batches to the log later. Records that arrive while that
/// queue is busy, typically with an fsync, are written together. Thread-safe: guarded by its own
/// lock, which is held while records are copied. Source: Kafka class BatchAccumulator.
final class BatchAccumulator {
    private static final int NOT_LEADING = -1;

    private final ReentrantLock lock = new TaskLock();
    // Guarded by lock.
    private final List<CompletedBatch> full = new ArrayList<>();
    private @Nullable OpenBatch open;
    private int epoch = NOT_LEADING;
    private long nextOffset;

    /// A batch that is ready to be appended.
    record CompletedBatch(MetadataBatch batch, ByteBuf bytes) {}

    /// Starts accepting records for `epoch`, the first at `offset`.
    void begin(int epoch, long offset) {
        lock.lock();
        try {
            this.epoch = epoch;
            this.nextOffset = offset;
        } finally {
            lock.unlock();
        }
    }

    /// Stops accepting records, and drops those that are not in the log yet.
    void end() {
        lock.lock();
        try {
            epoch = NOT_LEADING;
            open = null;
            full.clear();
        } finally {
            lock.unlock();
        }
    }

    /// @param nowMs the timestamp of a batch that starts with these records
    /// @return the offset of the last record, or -1 if records are not accepted for this epoch
    /// @throws BatchTooLargeException if the records do not fit into one batch
    long append(int epoch, List<VersionedRecord> records, long nowMs) {
        Invariant.check(!records.isEmpty(), "append of an empty list of records");
        ByteBuf values = Unpooled.buffer();
        int[] ends = new int[records.size()];
        for (int i = 0; i < ends.length; i++) {
            RecordSerde.write(records.get(i), values);
            ends[i] = values.writerIndex();
        }
        lock.lock();
        try {
            if (epoch != this.epoch || epoch == NOT_LEADING) {
                return -1;
            }
            OpenBatch batch = batchFor(values.readableBytes(), ends.length, nowMs);
            batch.add(records, values, ends);
            nextOffset += ends.length;
            return nextOffset - 1;
        } finally {
            lock.unlock();
        }
    }

    /// Appends control records as one batch, after all previously accepted records.
    ///
    /// @param nowMs the timestamp of the batch
    /// @return false if records are not being accepted
    boolean appendControl(List<QuorumRecord> records, long nowMs) {
        lock.lock();
        try {
            if (epoch == NOT_LEADING) {
                return false;
            }
            OpenBatch batch = open;
            open = null;
            if (batch != null) {
                full.add(batch.finish());
            }
            ByteBuf bytes = Unpooled.buffer();
            BatchCodec.writeControl(bytes, nextOffset, epoch, nowMs, records);
            full.add(
                    new CompletedBatch(
                            new MetadataBatch(
                                    nextOffset,
                                    nextOffset + records.size() - 1,
                                    epoch,
                                    nowMs,
                                    bytes.readableBytes(),
                                    List.of(),
                                    records),
                            bytes));
            nextOffset += records.size();
            return true;
        } finally {
            lock.unlock();
        }
    }

    private OpenBatch batchFor(int valueBytes, int count, long nowMs) {
        OpenBatch batch = open;
        if (batch != null && !batch.fits(valueBytes, count)) {
            full.add(batch.finish());
            batch = null;
        }
        if (batch == null) {
            batch = new OpenBatch(epoch, nextOffset, nowMs);
            if (!batch.fits(valueBytes, count)) {
                open = null;
                throw new BatchTooLargeException(valueBytes, BatchCodec.BATCH_BYTES_MAX);
            }
        }
        open = batch;
        return batch;
    }

    /// Removes and returns all batches in order. The next records start a new batch.
    List<CompletedBatch> drain() {
        lock.lock();
        try {
            OpenBatch batch = open;
            open = null;
            if (batch != null) {
                full.add(batch.finish());
            }
            List<CompletedBatch> drained = List.copyOf(full);
            full.clear();
            return drained;
        } finally {
            lock.unlock();
        }
    }

    /// The offset that the next record gets, while this node leads.
    long nextOffset() {
        lock.lock();
        try {
            return nextOffset;
        } finally {
            lock.unlock();
        }
    }

    private static final class OpenBatch {
        // An upper bound on the bytes of a record's length, attributes, deltas and sizes.
        private static final int RECORD_OVERHEAD_BYTES_MAX = 32;

        private final int epoch;
        private final long baseOffset;
        private final long timestampMs;
        private final ByteBuf bytes = Unpooled.buffer();
        private final RecordBatchBuilder builder = new RecordBatchBuilder(bytes, Codec.NONE);
        private final List<VersionedRecord> records = new ArrayList<>();

        OpenBatch(int epoch, long baseOffset, long timestampMs) {
            this.epoch = epoch;
            this.baseOffset = baseOffset;
            this.timestampMs = timestampMs;
            builder.baseOffset(baseOffset).leaderEpoch(epoch);
        }

        boolean fits(int valueBytes, int count) {
            long sizeBytes =
                    builder.estimatedSizeBytes()
                            + (long) valueBytes
                            + (long) count * RECORD_OVERHEAD_BYTES_MAX;
            return sizeBytes <= BatchCodec.BATCH_BYTES_MAX;
        }

        void add(List<VersionedRecord> more, ByteBuf values, int[] ends) {
            int from = 0;
            for (int end : ends) {
                builder.append(timestampMs, null, values.slice(from, end - from));
                from = end;
            }
            records.addAll(more);
        }

        CompletedBatch finish() {
            int sizeBytes = builder.finish();
            var batch =
                    new MetadataBatch(
                            baseOffset,
                            builder.nextOffset() - 1,
                            epoch,
                            timestampMs,
                            sizeBytes,
                            List.copyOf(records),
                            List.of());
            return new CompletedBatch(batch, bytes);
        }
    }
}
