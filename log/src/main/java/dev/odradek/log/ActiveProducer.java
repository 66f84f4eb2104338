package dev.odradek.log;

import dev.odradek.log.producer.ProducerEntry;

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
