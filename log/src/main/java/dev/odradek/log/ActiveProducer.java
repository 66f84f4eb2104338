package dev.odradek.log;

import dev.odradek.log.producer.ProducerEntry;
import dev.odradek.wire.record.BatchValidator;

/// The state of a producer, as reported by DescribeProducers.
///
/// @param lastSequence -1 if the producer has written nothing in this epoch
/// @param coordinatorEpoch -1 if the producer has not had a transaction yet
/// @param transactionFirstOffset -1 if no transaction is open
public record ActiveProducer(
        long producerId,
        short epoch,
        int lastSequence,
        long lastTimestampMs,
        int coordinatorEpoch,
        long transactionFirstOffset) {
    /// The ID of a placeholder for the transactional producers that a log has expired early. Its
    /// timestamp is that of their last marker, so it expires when the last of them would have. It
    /// tells a search for markers that the log's other entries are incomplete.
    public static final long PLACEHOLDER_ID = BatchValidator.RESERVED_PRODUCER_ID;

    public static ActiveProducer of(ProducerEntry entry) {
        return new ActiveProducer(
                entry.producerId(),
                entry.epoch(),
                entry.lastSequence(),
                entry.lastTimestampMs(),
                entry.coordinatorEpoch(),
                entry.transactionFirstOffset());
    }
}
