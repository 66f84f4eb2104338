package dev.odradek.log.producer;

/// The result of starting a transaction verification on a log. Source: Kafka 4.3.1
/// UnifiedLog.maybeStartTransactionVerification.
public sealed interface VerificationStart {
    /// Returns the guard to pass to the append.
    default VerificationGuard guard() {
        return VerificationGuard.NONE;
    }

    /// The transaction is already open in this log, so no verification is needed.
    record NotNeeded() implements VerificationStart {}

    /// The caller must verify with the coordinator and pass the guard to the append.
    record Required(VerificationGuard guard) implements VerificationStart {}

    /// The producer has been fenced by a later epoch.
    record Rejected(ProducerStateError rejection) implements VerificationStart {}
}
