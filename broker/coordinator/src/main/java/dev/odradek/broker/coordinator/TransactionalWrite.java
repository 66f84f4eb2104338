package dev.odradek.broker.coordinator;

import dev.odradek.log.producer.VerificationGuard;

/// The producer on whose behalf a coordinator writes transactional records.
///
/// @param guard the guard from verifying the transaction on the coordinator's partition
public record TransactionalWrite(long producerId, short producerEpoch, VerificationGuard guard) {}
