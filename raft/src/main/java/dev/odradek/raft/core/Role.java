package dev.odradek.raft.core;

import dev.odradek.raft.record.OffsetAndEpoch;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The current role of a replica. An observer is a non-voter in the Unattached or Follower role.
///
/// ```
/// Unattached --election timeout--> Prospective --pre-votes--> Candidate --votes--> Leader
///     ^  \                           |   ^                        |                  |
///     |   `--leader found--> Follower <--' '---fetch timeout      |                  |
///     `-------- a higher epoch, from any of them ----------------'   Resigned <-----'
/// ```
///
/// Source: KIP-595 and KIP-996, which adds the Prospective role and replaces the Voted state with
/// the [#voted()] field.
sealed interface Role {
    int epoch();

    /// Returns the node ID of the epoch's leader, or [ElectionState#NO_LEADER].
    int leaderId();

    /// Returns the leader's endpoints, or an empty list if they are unknown.
    List<QuorumEndpoint> leaderEndpoints();

    /// Returns the candidate that this replica voted for in this epoch, or null.
    @Nullable ReplicaKey voted();

    /// Knows the epoch but has no leader to follow, although it may know the leader's ID.
    record Unattached(int epoch, int leaderId, @Nullable ReplicaKey voted, long electionDeadlineMs)
            implements Role {
        @Override
        public List<QuorumEndpoint> leaderEndpoints() {
            return List.of();
        }
    }

    /// Runs a pre-vote to find out whether it could win an election, without disrupting the quorum.
    record Prospective(
            int epoch,
            int leaderId,
            List<QuorumEndpoint> leaderEndpoints,
            @Nullable ReplicaKey voted,
            Ballot ballot,
            long electionDeadlineMs)
            implements Role {}

    /// Runs for election.
    ///
    /// @param voted this replica
    record Candidate(int epoch, ReplicaKey voted, Ballot ballot, long electionDeadlineMs)
            implements Role {
        @Override
        public int leaderId() {
            return ElectionState.NO_LEADER;
        }

        @Override
        public List<QuorumEndpoint> leaderEndpoints() {
            return List.of();
        }
    }

    /// Leads the epoch.
    ///
    /// @param local this replica
    /// @param fetches the delayed fetches
    /// @param voterChange the voter change in progress
    /// @param probes the addresses that this leader has tested
    record Leader(
            int epoch,
            VoterNode local,
            LeaderState state,
            FetchPurgatory fetches,
            PendingVoterChange voterChange,
            AddressProbes probes)
            implements Role {
        @Override
        public int leaderId() {
            return local.key().id();
        }

        @Override
        public List<QuorumEndpoint> leaderEndpoints() {
            return local.endpoints();
        }

        @Override
        public @Nullable ReplicaKey voted() {
            return null;
        }
    }

    /// Fetches from the leader.
    ///
    /// @param hasFetched whether the leader has responded in this epoch, and has not failed or
    ///   resigned since
    /// @param download the snapshot download in progress, or null
    record Follower(
            int epoch,
            int leaderId,
            List<QuorumEndpoint> leaderEndpoints,
            @Nullable ReplicaKey voted,
            boolean hasFetched,
            long fetchDeadlineMs,
            @Nullable Download download)
            implements Role {
        Follower withSuccessfulFetch(long deadlineMs) {
            return new Follower(
                    epoch, leaderId, leaderEndpoints, voted, true, deadlineMs, download);
        }

        /// Returns a copy for a follower whose leader failed to respond or resigned. Such a
        /// follower grants pre-votes to other voters.
        Follower withLeaderSuspected(long deadlineMs) {
            return new Follower(
                    epoch, leaderId, leaderEndpoints, voted, false, deadlineMs, download);
        }

        Follower downloading(@Nullable Download next) {
            return new Follower(
                    epoch, leaderId, leaderEndpoints, voted, hasFetched, fetchDeadlineMs, next);
        }
    }

    /// A former leader that has resigned in this epoch. It notifies the other voters, so that they
    /// elect a successor.
    ///
    /// @param local this replica
    /// @param unacked the IDs of the voters that have not acknowledged the resignation
    /// @param preferred the preferred successors, best first
    record Resigned(
            int epoch,
            VoterNode local,
            Set<Integer> unacked,
            List<ReplicaKey> preferred,
            long electionDeadlineMs)
            implements Role {
        @Override
        public int leaderId() {
            return local.key().id();
        }

        @Override
        public List<QuorumEndpoint> leaderEndpoints() {
            return local.endpoints();
        }

        @Override
        public @Nullable ReplicaKey voted() {
            return null;
        }

        Resigned acked(int voter) {
            var others = new TreeSet<>(unacked);
            others.remove(voter);
            return new Resigned(epoch, local, others, preferred, electionDeadlineMs);
        }
    }

    /// @param position the number of bytes downloaded so far
    record Download(OffsetAndEpoch id, long position) {}
}
