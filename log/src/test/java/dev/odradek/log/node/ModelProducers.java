package dev.odradek.log.node;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The producer state that results from replaying a list of batches.
final class ModelProducers {
    /// The state of one producer.
    static final class Producer {
        final long id;
        int epoch = -1;
        int lastSequence = -1;
        long lastTimestampMs = -1;
        int coordinatorEpoch = -1;
        // First offset of the open transaction, or -1 if no transaction is open.
        long transactionFirstOffset = -1;
        // Last offset of the producer's last batch or marker, and the offset of its last marker.
        long lastOffset = -1;
        long lastMarkerOffset = -1;
        // Offset of the producer's last data record.
        long lastRecordOffset = -1;
        @org.jspecify.annotations.Nullable ModelBatch lastBatch;

        Producer(long id) {
            this.id = id;
        }

        @Override
        public String toString() {
            return "p" + id + "/" + epoch + "#" + lastSequence + " open " + transactionFirstOffset;
        }
    }

    /// An aborted transaction.
    ///
    /// @param lastDataOffset the offset of its last record, or -1 if the cleaner removed all of
    ///   them
    record Aborted(long producerId, long firstOffset, long lastDataOffset, long markerOffset) {}

    final TreeMap<Long, Producer> byId = new TreeMap<>();
    final List<Aborted> aborted = new ArrayList<>();

    ModelProducers(List<ModelBatch> batches) {
        batches.forEach(this::apply);
    }

    private void apply(ModelBatch batch) {
        if (batch.producerId() < 0) {
            return;
        }
        Producer producer = byId.computeIfAbsent(batch.producerId(), Producer::new);
        if (producer.epoch != batch.producerEpoch()) {
            producer.epoch = batch.producerEpoch();
            producer.lastSequence = -1;
            producer.lastBatch = null;
        }
        var marker = batch.marker();
        if (batch.control() && marker == null) {
            // The cleaner emptied this control batch.
            return;
        }
        if (marker == null) {
            producer.lastSequence = batch.lastSequence();
            if (batch.transactional() && producer.transactionFirstOffset < 0) {
                producer.transactionFirstOffset = batch.baseOffset();
            }
            producer.lastBatch = batch;
            if (!batch.records().isEmpty()) {
                producer.lastRecordOffset = batch.records().getLast().offset();
            }
        } else {
            if (producer.transactionFirstOffset >= 0 && !marker.committed()) {
                aborted.add(
                        new Aborted(
                                producer.id,
                                producer.transactionFirstOffset,
                                producer.lastRecordOffset,
                                batch.baseOffset()));
            }
            producer.transactionFirstOffset = -1;
            producer.lastRecordOffset = -1;
            producer.coordinatorEpoch = marker.coordinatorEpoch();
            producer.lastMarkerOffset = batch.baseOffset();
        }
        producer.lastTimestampMs = batch.maxTimestamp();
        producer.lastOffset = batch.lastOffset();
    }
}
