package dev.odradek.broker.security.sasl.oauth;

/// Decides when a token is refreshed, by the `sasl.login.refresh.*` settings. Source: Kafka 4.3.1
/// ExpiringCredentialRefreshingLogin.
///
/// @param windowFactor share of the token's lifetime after which it is refreshed
/// @param windowJitter largest random addition to that share
/// @param minPeriodMs shortest time until the refresh
/// @param bufferMs shortest time between the refresh and the expiry
record RefreshSchedule(double windowFactor, double windowJitter, long minPeriodMs, long bufferMs) {
    /// The time of the next refresh; all times are in milliseconds since the epoch. If the
    /// remaining lifetime cannot hold both the minimum period and the buffer, neither applies.
    ///
    /// @param random from 0 to 1
    long refreshMs(long issuedMs, long expiresMs, long nowMs, double random) {
        double share = Math.clamp(windowFactor + windowJitter * random, 0, 1);
        long earliestMs = nowMs + minPeriodMs;
        long latestMs = expiresMs - bufferMs;
        return earliestMs > latestMs
                ? nowMs + (long) ((expiresMs - nowMs) * share)
                : Math.clamp(
                        issuedMs + (long) ((expiresMs - issuedMs) * share), earliestMs, latestMs);
    }
}
