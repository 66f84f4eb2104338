package dev.odradek.broker.security.sasl.oauth;

/// Computes when a token is refreshed, from the `sasl.login.refresh.*` settings. Source: Kafka
/// 4.3.1 ExpiringCredentialRefreshingLogin.
///
/// @param windowFactor the fraction of the token's lifetime after which it is refreshed
/// @param windowJitter the maximum random addition to that fraction
/// @param minPeriodMs the minimum time until the refresh
/// @param bufferMs the minimum time between the refresh and the expiry
record RefreshSchedule(double windowFactor, double windowJitter, long minPeriodMs, long bufferMs) {
    /// Returns the time of the next refresh. All times are in milliseconds since the epoch. If the
    /// remaining lifetime is shorter than the minimum period plus the buffer, neither applies.
    ///
    /// @param random a random value between 0 and 1
    long refreshMs(long issuedMs, long expiresMs, long nowMs, double random) {
        double fraction = Math.clamp(windowFactor + windowJitter * random, 0, 1);
        long earliestMs = nowMs + minPeriodMs;
        long latestMs = expiresMs - bufferMs;
        return earliestMs > latestMs
                ? nowMs + (long) ((expiresMs - nowMs) * fraction)
                : Math.clamp(
                        issuedMs + (long) ((expiresMs - issuedMs) * fraction),
                        earliestMs,
                        latestMs);
    }
}
