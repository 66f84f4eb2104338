package dev.odradek.log.producer;

/// The producer settings shared by all logs of a node. They may be updated dynamically.
///
/// Thread-safe.
public final class ProducerSettings {
    private volatile long expirationMs;
    private volatile boolean verifiesTransactions;

    /// @param expirationMs `producer.id.expiration.ms`
    /// @param verifiesTransactions `transaction.partition.verification.enable`
    public ProducerSettings(long expirationMs, boolean verifiesTransactions) {
        this.expirationMs = expirationMs;
        this.verifiesTransactions = verifiesTransactions;
    }

    /// Returns Kafka's defaults: expiration after one day, and verification enabled.
    public static ProducerSettings defaults() {
        return new ProducerSettings(86_400_000, true);
    }

    /// Updates the settings, with effect from the next append and the next expiration check.
    public void change(long newExpirationMs, boolean newVerifiesTransactions) {
        expirationMs = newExpirationMs;
        verifiesTransactions = newVerifiesTransactions;
    }

    public long expirationMs() {
        return expirationMs;
    }

    public boolean verifiesTransactions() {
        return verifiesTransactions;
    }
}
