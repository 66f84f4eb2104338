package dev.odradek.controller.decision;

import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
import java.util.function.BiPredicate;

/// Delays planned leader changes until the successor has the records that the leader has
/// acknowledged. Membership in the ISR guarantees that only for `acks=all`.
public interface Handovers {
    /// Delays nothing.
    Handovers IMMEDIATE =
            new Handovers() {
                @Override
                public boolean mustWait(PartitionId id, int leader) {
                    return false;
                }

                @Override
                public boolean deferElection(
                        PartitionId id, PartitionRegistration partition, Condition condition) {
                    return false;
                }
            };

    /// Tests whether an election is still wanted when the leader is ready for it.
    interface Condition extends BiPredicate<ClusterView, PartitionRegistration> {}

    /// Whether the leader must keep the partition for now, provided that it is able to lead.
    boolean mustWait(PartitionId id, int leader);

    /// Schedules the election of the preferred replica, unless it is safe at once.
    ///
    /// @return false if the election is left to the caller
    boolean deferElection(PartitionId id, PartitionRegistration partition, Condition condition);
}
