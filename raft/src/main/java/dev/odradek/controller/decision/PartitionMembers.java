package dev.odradek.controller.decision;

import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/// The replicas of a partition, and those that can be elected.
record PartitionMembers(List<Integer> replicas, List<Integer> isr, List<Integer> elr) {
    static PartitionMembers of(PartitionRegistration partition) {
        return new PartitionMembers(partition.replicas(), partition.isr(), partition.elr());
    }

    PartitionMembers after(PartitionChangeRecord change) {
        return new PartitionMembers(
                Objects.requireNonNullElse(change.replicas(), replicas),
                Objects.requireNonNullElse(change.isr(), isr),
                Objects.requireNonNullElse(change.eligibleLeaderReplicas(), elr));
    }

    /// Whether the leader, if any, is in the ISR, and the ISR and the ELR are disjoint sets of
    /// replicas.
    boolean areConsistentWith(int leader) {
        return (leader == PartitionRegistration.NO_LEADER || isr.contains(leader))
                && Collections.disjoint(isr, elr)
                && replicas.containsAll(isr)
                && replicas.containsAll(elr);
    }
}
