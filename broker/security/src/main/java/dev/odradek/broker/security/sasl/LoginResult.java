package dev.odradek.broker.security.sasl;

/// The outcome of verifying a credential that was sent outside the Kafka protocol.
public sealed interface LoginResult permits VerifiedCredential, LoginResult.Rejected {
    /// The credential is not valid.
    ///
    /// @param reason for the log only: it may reveal whether the user exists
    record Rejected(String reason) implements LoginResult {}
}
