package dev.odradek.broker.fetch;

import dev.odradek.broker.partition.Partition;

/// Sends consumers to a replica that is better for them than the leader. Source: KIP-392.
@FunctionalInterface
public interface ReplicaSelector {
    /// The consumer stays with the leader.
    int NONE = -1;

    /// Everybody stays with the leader.
    ReplicaSelector LEADER = (_, _, _) -> NONE;

    /// @param partition led here
    /// @param rack of the consumer, not empty
    /// @param offset that it wants to read
    /// @return the broker id of an in-sync follower that has the offset, or [#NONE]
    int select(Partition partition, String rack, long offset);
}
