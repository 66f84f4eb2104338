package dev.odradek.metadata;

/// The value of `odradek.balancer.mode`.
public enum BalancerMode {
    /// Nothing is measured, planned or changed.
    OFF,
    /// Everything is planned, but nothing is changed.
    ADVISE,
    /// Goals up to `RACKS` are pursued, and frozen and slow brokers lose their leaderships.
    HEAL,
    /// Like [#HEAL], with all goals.
    BALANCE;

    /// Whether the balancer may write metadata records.
    public boolean acts() {
        return this == HEAL || this == BALANCE;
    }
}
