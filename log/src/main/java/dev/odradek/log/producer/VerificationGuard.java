package dev.odradek.log.producer;

/// A token that ties an append to a verification with the transaction coordinator.
/// [ProducerStates#startVerification] creates the guard before the verification request is sent,
/// and the transaction's first append passes it back. Guards are compared by identity, so that the
/// response to an earlier verification cannot authorize an append. Source: KIP-890.
public final class VerificationGuard {
    /// No verification.
    public static final VerificationGuard NONE = new VerificationGuard();

    // Whether a transaction marker has ended the verification. Guarded by the ProducerStates.
    boolean isEndedByMarker;

    VerificationGuard() {}
}
