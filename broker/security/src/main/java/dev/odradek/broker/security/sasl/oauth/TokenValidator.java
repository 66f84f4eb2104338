package dev.odradek.broker.security.sasl.oauth;

/// Validates the tokens that OAUTHBEARER clients present. Any thread except event loops.
interface TokenValidator {
    /// @param text untrusted
    /// @param nowMs since the epoch
    BearerToken validate(String text, long nowMs) throws InvalidTokenException;
}
