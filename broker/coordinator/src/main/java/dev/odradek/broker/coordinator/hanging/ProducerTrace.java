package dev.odradek.broker.coordinator.hanging;

import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A marker of a producer in a partition, or a run of its records in one epoch.
///
/// @param marker null for records
/// @param timestampMs the leader's wall-clock time of a marker
record ProducerTrace(short epoch, @Nullable EndTxnMarker marker, long timestampMs) {
    private static final int MARKER_BYTES_MAX = 1024;

    /// A marker that has ended records of the epoch in question.
    record Ending(
            TopicPartition partition,
            short epoch,
            boolean committed,
            int coordinatorEpoch,
            long timestampMs) {}

    /// Adds the trace that a producer has left in a batch, if any.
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

    /// Returns the markers that follow records of an epoch. A commit of the next epoch also counts
    /// without any records, which compaction or retention may have removed.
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
