package dev.odradek.broker.net.loop;

import dev.odradek.base.check.Invariant;

/// The number of event loops by role. A node has one control loop in addition.
///
/// @param clients at least 1
/// @param replication 0 to replicate on the client loops
public record LoopCounts(int clients, int replication) {
    public LoopCounts {
        Invariant.check(
                clients > 0 && replication >= 0,
                "%d client loops and %d replication loops",
                clients,
                replication);
    }

    int of(LoopRole role) {
        return switch (role) {
            case CLIENTS -> clients;
            case REPLICATION -> replication;
            case CONTROL -> 1;
        };
    }
}
