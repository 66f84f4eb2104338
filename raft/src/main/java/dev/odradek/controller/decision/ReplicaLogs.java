package dev.odradek.controller.decision;

import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.function.IntPredicate;

/// The controller's knowledge of the replicas' logs, for elections in which no available replica is
/// known to have all committed records.
public interface ReplicaLogs {
    /// Knows nothing, and so elects as Kafka does.
    ReplicaLogs UNKNOWN =
            new ReplicaLogs() {
                @Override
                public boolean isInDoubt(Uuid topicId, int partitionId) {
                    return false;
                }

                @Override
                public LeaderChoice choose(Ballot ballot) {
                    return new LeaderChoice.Elect(ballot.nominee(), true);
                }
            };

    /// The replicas whose logs an election waits for.
    enum Awaited {
        /// All that may have committed records.
        ALL,
        /// The live ones, because the topic allows unclean elections.
        LIVE,
        /// None, because an operator has requested an unclean election.
        NONE
    }

    /// One election.
    ///
    /// @param partition the state before the change that includes the election
    /// @param candidates the replicas that the election considers, live or not
    /// @param nominee a live candidate, which wins unless another has more records. With
    ///   [Awaited#ALL], it is the last leader.
    /// @param isLive matches the replicas that can lead now
    record Ballot(
            Uuid topicId,
            int partitionId,
            PartitionRegistration partition,
            List<Integer> candidates,
            int nominee,
            IntPredicate isLive,
            Awaited awaited) {}

    /// Whether the only ISR member of a leaderless partition may have lost records. Without the ELR
    /// feature, the metadata cannot express that.
    boolean isInDoubt(Uuid topicId, int partitionId);

    /// Returns the winner, or the brokers that the election must wait for. Has no side effect.
    LeaderChoice choose(Ballot ballot);

    /// Called when a change has adopted a choice. An election that waits must be repeated later.
    default void onChosen(Ballot ballot, LeaderChoice choice) {}
}
