package dev.odradek.broker.coordinator;

import dev.odradek.log.producer.VerificationGuard;

/// Who writes a coordinator's records as a part of a transaction.
///
/// @param guard from the verification of the transaction on the coordinator's partition
public record TransactionalWrite(long producerId, short producerEpoch, VerificationGuard guard) {}
