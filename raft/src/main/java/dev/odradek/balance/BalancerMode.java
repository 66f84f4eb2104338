package dev.odradek.balance;

/// The value of `odradek.balancer.mode`.
public enum BalancerMode {
    /// Nothing is measured, planned or changed.
    OFF,
    /// Everything is planned, but nothing is changed.
    ADVISE,
    /// Goals up to [Goal#RACKS] are pursued, and frozen and slow brokers lose their leaderships.
    HEAL,
    /// Like [#HEAL], with all goals.
    BALANCE;

    /// Whether the balancer may write metadata records.
    public boolean acts() {
        return this == HEAL || this == BALANCE;
    }

    /// Whether plans contain moves for `goal`.
    public boolean plans(Goal goal) {
        return this != OFF && (this != HEAL || goal.compareTo(Goal.RACKS) <= 0);
    }
}
