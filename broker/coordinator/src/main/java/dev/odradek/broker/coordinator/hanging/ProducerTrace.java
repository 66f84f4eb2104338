package dev.odradek.broker.coordinator.hanging;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An entry in the summary of what one producer has written to a partition: either a transaction
/// marker, or consecutive data batches with the same producer epoch.
///
/// @param marker null for data batches
/// @param timestampMs the leader's wall-clock time when it wrote the marker; 0 for data batches
record ProducerTrace(short epoch, @Nullable EndTxnMarker marker, long timestampMs) {
    private static final int MARKER_BYTES_MAX = 1024;

    /// A commit or abort marker, found in another partition, that has ended a transaction with the
    /// same producer epoch as the open transaction that is being checked.
    ///
    /// @param epoch the producer epoch of the marker itself, which can be higher
    record Ending(
            TopicPartition partition,
            short epoch,
            boolean committed,
            int coordinatorEpoch,
            long timestampMs) {}

    /// Appends an entry to `traces` if the batch belongs to the producer. Consecutive data batches
    /// with the same producer epoch share one entry.
    static void extract(long producerId, RecordBatchView batch, List<ProducerTrace> traces) {
        if (batch.producerId() != producerId) {
            return;
        }
        if (!batch.isControl()) {
            var records = new ProducerTrace(batch.producerEpoch(), null, 0);
            if (traces.isEmpty() || !traces.getLast().equals(records)) {
                traces.add(records);
            }
            return;
        }
        try (var cursor = new RecordCursor(MARKER_BYTES_MAX)) {
            if (cursor.open(batch).next()
                    && ControlRecords.endTxnMarker(cursor) instanceof EndTxnMarker marker) {
                traces.add(new ProducerTrace(batch.producerEpoch(), marker, batch.maxTimestamp()));
            }
        }
    }

    /// Returns the markers in a partition that end the producer's records of `epoch`. With an epoch
    /// bump per transaction (KIP-890), a commit marker of the next epoch counts even without such
    /// records, because compaction or retention may have removed them.
    static List<Ending> endings(
            TopicPartition partition,
            List<ProducerTrace> traces,
            short epoch,
            boolean bumpsEpochs) {
        var endings = new ArrayList<Ending>();
        ProducerTrace previous = null;
        for (ProducerTrace each : traces) {
            if (each.marker instanceof EndTxnMarker marker) {
                boolean endsRecords =
                        previous != null && previous.marker == null && previous.epoch == epoch;
                boolean isFirstOfNextEpoch =
                        each.epoch == epoch + 1 && (previous == null || previous.epoch <= epoch);
                if (endsRecords || (bumpsEpochs && isFirstOfNextEpoch && marker.committed())) {
                    endings.add(
                            new Ending(
                                    partition,
                                    each.epoch,
                                    marker.committed(),
                                    marker.coordinatorEpoch(),
                                    each.timestampMs));
                }
            }
            previous = each;
        }
        return endings;
    }
}
