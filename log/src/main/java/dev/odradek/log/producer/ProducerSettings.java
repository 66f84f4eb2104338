package dev.odradek.log.producer;

import dev.odradek.base.time.Clock;

/// The producer settings shared by all logs of a node. They may be updated dynamically.
///
/// Thread-safe.
public final class ProducerSettings {
    /// The clock of a budget that never gets a limit.
    private static final Clock STOPPED =
            new Clock() {
                @Override
                public long wallMs() {
                    return 0;
                }

                @Override
                public long nanoTime() {
                    return 0;
                }
            };

    private final ProducerBudget budget;
    private volatile long expirationMs;
    private volatile boolean verifiesTransactions;

    /// @param expirationMs `producer.id.expiration.ms`
    /// @param verifiesTransactions `transaction.partition.verification.enable`
    public ProducerSettings(
            long expirationMs, boolean verifiesTransactions, ProducerBudget budget) {
        this.budget = budget;
        this.expirationMs = expirationMs;
        this.verifiesTransactions = verifiesTransactions;
    }

    /// Creates settings without a limit on the heap.
    public ProducerSettings(long expirationMs, boolean verifiesTransactions) {
        this(expirationMs, verifiesTransactions, new ProducerBudget(STOPPED));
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

    public ProducerBudget budget() {
        return budget;
    }

    public long expirationMs() {
        return expirationMs;
    }

    public boolean verifiesTransactions() {
        return verifiesTransactions;
    }
}
