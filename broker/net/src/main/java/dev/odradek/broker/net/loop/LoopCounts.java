package dev.odradek.broker.net.loop;

import dev.odradek.base.check.Invariant;

/// The number of event loops by role. A node has one control loop in addition.
///
/// @param clients at least 1
/// @param replication 0 to replicate on the client loops
/// @param max the number of loops up to which each role that has loops can grow at run time
public record LoopCounts(int clients, int replication, int max) {
    /// Creates counts that can grow no further than the larger of the two.
    public LoopCounts(int clients, int replication) {
        this(clients, replication, Math.max(clients, replication));
    }

    public LoopCounts {
        Invariant.check(
                clients > 0 && replication >= 0 && max >= Math.max(clients, replication),
                "%d client loops and %d replication loops of at most %d",
                clients,
                replication,
                max);
    }

    /// The largest number of client and replication loops together.
    public int totalMax() {
        return maxOf(LoopRole.CLIENTS) + maxOf(LoopRole.REPLICATION);
    }

    int maxOf(LoopRole role) {
        return role == LoopRole.CONTROL || of(role) == 0 ? of(role) : max;
    }

    int of(LoopRole role) {
        return switch (role) {
            case CLIENTS -> clients;
            case REPLICATION -> replication;
            case CONTROL -> 1;
        };
    }
}
