package dev.odradek.broker.security.sasl.kerberos;

/// When a ticket is renewed. Source: Kafka 4.3.1 KerberosLogin.
///
/// @param windowFactor `sasl.kerberos.ticket.renew.window.factor`
/// @param jitter `sasl.kerberos.ticket.renew.jitter`
/// @param pauseMsMin `sasl.kerberos.min.time.before.relogin`
record KerberosRenewal(double windowFactor, double jitter, long pauseMsMin) {

    /// All times are in ms since the epoch.
    ///
    /// @param lastMs when this node logged in last
    /// @param dice from 0 to 1
    /// @return at most `endMs`; the least pause is kept unless the ticket would end in it
    long at(long startMs, long endMs, long lastMs, double dice) {
        double share = windowFactor + jitter * dice;
        long planned = Math.min(endMs, startMs + (long) ((endMs - startMs) * share));
        long earliest = lastMs + pauseMsMin;
        return earliest < endMs ? Math.max(planned, earliest) : planned;
    }
}
