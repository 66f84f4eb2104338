package dev.odradek.broker.simulation.workload.tier;

import static java.util.Objects.requireNonNull;

import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// All batches that one partition has ever committed, including those that have expired since. The
/// tiers and the responses of brokers are compared with it.
final class CommittedLog {
    private static final int BATCH_BYTES_MAX = 1024;

    private final TreeMap<Long, Batch> batches = new TreeMap<>();
    // The batches of open transactions, by producer ID.
    private final Map<Long, List<Batch>> open = new TreeMap<>();
    private final RecordCursor cursor = new RecordCursor(BATCH_BYTES_MAX);
    private long endOffset;
    private long sizeBytes;

    /// The visibility of a batch to a `read_committed` consumer.
    enum Status {
        VISIBLE,
        UNDECIDED,
        ABORTED,
        MARKER
    }

    /// A batch, whose records have one timestamp and consecutive values.
    static final class Batch {
        final long baseOffset;
        final long nextOffset;
        final int epoch;
        final int crc;
        final long timestampMs;
        final long producerId;
        final short producerEpoch;
        final int lastSequence;
        // The size of all earlier batches.
        final long position;
        long firstValue;
        Status status = Status.VISIBLE;
        // The first offset of the producer's open transaction after this batch, or -1.
        long transactionFirstOffset = -1;

        private Batch(RecordBatchView view, long position) {
            this.baseOffset = view.baseOffset();
            this.nextOffset = view.nextOffset();
            this.epoch = view.partitionLeaderEpoch();
            this.crc = view.crc();
            this.timestampMs = view.maxTimestamp();
            this.producerId = view.producerId();
            this.producerEpoch = view.producerEpoch();
            this.lastSequence = view.lastSequence();
            this.position = position;
        }

        boolean matches(RecordBatchView view) {
            return view.baseOffset() == baseOffset
                    && view.partitionLeaderEpoch() == epoch
                    && view.crc() == crc
                    && view.isCrcValid();
        }

        @Override
        public String toString() {
            return "the %s batch of producer %d at offset %d in epoch %d"
                    .formatted(status, producerId, baseOffset, epoch);
        }
    }

    /// Adds the batch at [#endOffset], or the first one.
    void append(RecordBatchView view) {
        var batch = new Batch(view, sizeBytes);
        batches.put(batch.baseOffset, batch);
        endOffset = batch.nextOffset;
        sizeBytes += view.sizeBytes();
        cursor.open(view).next();
        if (view.isControl()) {
            batch.status = Status.MARKER;
            EndTxnMarker marker = requireNonNull(ControlRecords.endTxnMarker(cursor));
            for (Batch each : open.getOrDefault(batch.producerId, List.of())) {
                each.status = marker.committed() ? Status.VISIBLE : Status.ABORTED;
            }
            open.remove(batch.producerId);
            return;
        }
        batch.firstValue = cursor.buffer().getLong(cursor.valueAt());
        if (view.isTransactional()) {
            List<Batch> transaction =
                    open.computeIfAbsent(batch.producerId, _ -> new ArrayList<>());
            transaction.add(batch);
            batch.status = Status.UNDECIDED;
            batch.transactionFirstOffset = transaction.getFirst().baseOffset;
        }
    }

    long endOffset() {
        return endOffset;
    }

    /// Returns the batch that contains an offset, which this log must have.
    Batch at(long offset) {
        return batches.floorEntry(offset).getValue();
    }

    /// Returns the batches that have offsets in a range.
    Collection<Batch> between(long from, long until) {
        if (from >= Math.min(until, endOffset)) {
            return List.of();
        }
        Long first = batches.floorKey(from);
        return batches.subMap(first == null ? from : first, until).values();
    }

    /// Returns the size of the batches before the one that contains `offset`.
    long bytesBefore(long offset) {
        Collection<Batch> rest = between(offset, endOffset);
        return rest.isEmpty() ? sizeBytes : rest.iterator().next().position;
    }
}
