package dev.odradek.broker.fetch;

import dev.odradek.broker.partition.Partition;

/// Chooses a preferred read replica for a consumer. Source: KIP-392.
@FunctionalInterface
public interface ReplicaSelector {
    /// No preferred read replica: the consumer keeps fetching from the leader.
    int NONE = -1;

    /// A selector that keeps all consumers on the leader.
    ReplicaSelector LEADER = (_, _, _) -> NONE;

    /// @param partition a partition that this broker leads
    /// @param rack the consumer's rack; not empty
    /// @param offset the fetch offset
    /// @return the broker ID of an in-sync follower that has the offset, or [#NONE]
    int select(Partition partition, String rack, long offset);
}
