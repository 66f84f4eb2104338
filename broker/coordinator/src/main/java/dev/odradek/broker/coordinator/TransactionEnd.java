package dev.odradek.broker.coordinator;

import dev.odradek.wire.record.EndTxnMarker;

/// The outcome of a producer's transaction, as decided by its coordinator.
///
/// @param transactionVersion the `transaction.version` that the coordinator sent, or 0 if it sent
///   none
public record TransactionEnd(
        long producerId, short producerEpoch, EndTxnMarker marker, int transactionVersion) {}
