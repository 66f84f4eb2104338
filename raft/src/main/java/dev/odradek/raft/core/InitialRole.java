package dev.odradek.raft.core;

import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Determines a replica's role at startup from its stored election state. Source: Kafka 4.3.1
/// QuorumState.initialize. Abstaining (see [#abstains]) is an addition that Kafka does not have.
final class InitialRole {
    private InitialRole() {}

    /// Whether a voter must abstain from elections because it has lost its voting history: its log
    /// contains an epoch, but it has no stored election state. A sole voter need not abstain,
    /// because no other node can have been elected.
    static boolean abstains(
            @Nullable ElectionState stored, VoterSet voters, ReplicaKey local, int logEpoch) {
        return stored == null && voters.contains(local) && voters.size() > 1 && logEpoch > 0;
    }

    /// @param logEpoch the epoch of the last record, which takes precedence over a lower stored
    ///   epoch
    static Role of(
            @Nullable ElectionState stored,
            VoterSet voters,
            VoterNode local,
            int logEpoch,
            long electionDeadlineMs,
            long fetchDeadlineMs) {
        if (stored == null || stored.epoch() < logEpoch) {
            return new Role.Unattached(logEpoch, ElectionState.NO_LEADER, null, electionDeadlineMs);
        }
        ReplicaKey key = local.key();
        if (stored.leaderId() == key.id()) {
            var others = new TreeSet<>(voters.ids());
            others.remove(key.id());
            return new Role.Resigned(stored.epoch(), local, others, List.of(), electionDeadlineMs);
        }
        ReplicaKey voted = stored.voted();
        if (voted != null && voted.matches(key) && voters.contains(key)) {
            return new Role.Candidate(
                    stored.epoch(), key, new Ballot(voters, key.id()), electionDeadlineMs);
        }
        List<QuorumEndpoint> endpoints =
                stored.hasLeader() ? voters.endpoints(stored.leaderId()) : List.of();
        if (endpoints.isEmpty()) {
            return new Role.Unattached(
                    stored.epoch(), stored.leaderId(), voted, electionDeadlineMs);
        }
        return new Role.Follower(
                stored.epoch(), stored.leaderId(), endpoints, voted, false, fetchDeadlineMs, null);
    }
}
