package dev.odradek.controller.decision;

import dev.odradek.metadata.PartitionRegistration;
import java.util.List;

/// The result of a [LeaderElection].
public sealed interface LeaderChoice {
    /// Returns the leader after the election, or [PartitionRegistration#NO_LEADER].
    int leader();

    record Keep(int leader) implements LeaderChoice {}

    /// @param isUnclean whether the leader may lack committed records
    record Elect(int leader, boolean isUnclean) implements LeaderChoice {}

    /// @param brokers those whose return or report can end the wait
    record Wait(List<Integer> brokers) implements LeaderChoice {
        @Override
        public int leader() {
            return PartitionRegistration.NO_LEADER;
        }
    }
}
