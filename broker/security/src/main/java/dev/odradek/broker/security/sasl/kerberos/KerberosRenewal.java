package dev.odradek.broker.security.sasl.kerberos;

/// Computes when to renew a Kerberos ticket. Source: Kafka 4.3.1 KerberosLogin.
///
/// @param windowFactor `sasl.kerberos.ticket.renew.window.factor`
/// @param jitter `sasl.kerberos.ticket.renew.jitter`
/// @param pauseMsMin `sasl.kerberos.min.time.before.relogin`
record KerberosRenewal(double windowFactor, double jitter, long pauseMsMin) {

    /// Returns the renewal time. All times are in ms since the epoch.
    ///
    /// @param lastMs the time of this node's last login
    /// @param dice a random value between 0 and 1
    /// @return at most `endMs`; the minimum time between logins is respected unless the ticket
    ///   would expire first
    long at(long startMs, long endMs, long lastMs, double dice) {
        double share = windowFactor + jitter * dice;
        long planned = Math.min(endMs, startMs + (long) ((endMs - startMs) * share));
        long earliest = lastMs + pauseMsMin;
        return earliest < endMs ? Math.max(planned, earliest) : planned;
    }
}
