package dev.odradek.balance;

import dev.odradek.metadata.BalancerMode;

/// The reasons for a move, most important first. A later goal never undoes an earlier one.
public enum Goal {
    /// Replace the replicas of dead brokers and failed log directories.
    REBUILD,
    /// Empty the brokers in `odradek.balancer.drain`.
    DRAIN,
    /// Keep each log directory below `odradek.balancer.disk.percent`.
    DISKS,
    /// Spread each partition over as many racks as possible.
    RACKS,
    /// Even out the traffic that brokers serve as leaders.
    LEADERS,
    /// Even out disk usage, write rate and replica counts, and spread each topic.
    REPLICAS;

    /// Whether plans contain moves for this goal.
    public boolean isPlannedIn(BalancerMode mode) {
        return mode != BalancerMode.OFF && (mode != BalancerMode.HEAL || compareTo(RACKS) <= 0);
    }
}
