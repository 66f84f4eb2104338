package dev.odradek.broker.security.sasl.kerberos;

/// Computes when to renew a Kerberos ticket. Source: Kafka 4.3.1 KerberosLogin.
///
/// @param windowFactor `sasl.kerberos.ticket.renew.window.factor`
/// @param jitter `sasl.kerberos.ticket.renew.jitter`
/// @param minTimeBeforeReloginMs `sasl.kerberos.min.time.before.relogin`
record KerberosRenewal(double windowFactor, double jitter, long minTimeBeforeReloginMs) {

    /// Returns the renewal time. All times are in ms since the epoch.
    ///
    /// @param lastMs the time of this node's last login
    /// @param random a random value between 0 and 1
    /// @return at most `endMs`; the minimum time between logins is respected unless the ticket
    ///   would expire first
    long renewalTimeMs(long startMs, long endMs, long lastMs, double random) {
        double fraction = windowFactor + jitter * random;
        long planned = Math.min(endMs, startMs + (long) ((endMs - startMs) * fraction));
        long earliest = lastMs + minTimeBeforeReloginMs;
        return earliest < endMs ? Math.max(planned, earliest) : planned;
    }
}
