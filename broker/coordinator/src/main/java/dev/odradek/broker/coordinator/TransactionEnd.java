package dev.odradek.broker.coordinator;

import dev.odradek.wire.record.EndTxnMarker;

/// The end of a producer's transaction, as its coordinator has decided it.
///
/// @param transactionVersion of the coordinator's protocol; 0 where it did not say
public record TransactionEnd(
        long producerId, short producerEpoch, EndTxnMarker marker, int transactionVersion) {}
