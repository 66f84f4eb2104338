package dev.odradek.controller.decision;

import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
import java.util.function.BiPredicate;

/// Delays planned leader changes until the successor has the records that the leader has
/// acknowledged. Membership in the ISR guarantees that only for `acks=all`.
public interface Handovers {
    /// The longest wait of an urgent leader change.
    long URGENT_WAIT_MS_MAX = 5_000;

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

                @Override
                public boolean deferDemotion(
                        PartitionId id, int leader, boolean isUrgent, Condition condition) {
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

    /// Schedules the election of the fittest replica for the time when the leader is ready. The
    /// caller repeats the call for as long as the leader stays.
    ///
    /// @param isUrgent whether the wait ends [#URGENT_WAIT_MS_MAX] after the first such call
    /// @return false if the election is left to the caller
    boolean deferDemotion(PartitionId id, int leader, boolean isUrgent, Condition condition);
}
