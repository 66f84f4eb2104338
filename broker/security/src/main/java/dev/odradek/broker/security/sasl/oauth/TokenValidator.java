package dev.odradek.broker.security.sasl.oauth;

/// Validates the tokens that OAUTHBEARER clients present. May be called on any thread except event
/// loops.
interface TokenValidator {
    /// @param text the untrusted token
    /// @param nowMs the current time in ms since the epoch
    BearerToken validate(String text, long nowMs) throws InvalidTokenException;
}
