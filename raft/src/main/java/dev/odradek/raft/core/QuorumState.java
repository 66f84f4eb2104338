package dev.odradek.raft.core;

import dev.odradek.base.check.Invariant;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The role of this replica, with one method per transition. Only this class decides which state
/// carries over from the previous role. Source: Kafka class QuorumState.
final class QuorumState {
    private final QuorumConfig config;
    private final VoterNode local;
    final LogView log;
    private final VoterHistory voters;
    private final RandomGenerator random;
    private final RequestManager requests;
    private final StepEffects effects;
    private Role role = new Role.Unattached(0, ElectionState.NO_LEADER, null, 0);
    private long highWatermark = LeaderState.UNKNOWN;
    private boolean abstaining;
    private boolean shuttingDown;
    private boolean fastFailover;

    QuorumState(
            QuorumConfig config,
            LogView log,
            VoterHistory voters,
            RandomGenerator random,
            RequestManager requests,
            StepEffects effects) {
        this.config = config;
        this.local = config.local();
        this.log = log;
        this.voters = voters;
        this.random = random;
        this.requests = requests;
        this.effects = effects;
    }

    /// Enters the initial role.
    ///
    /// @param stored the content of `quorum-state`, or null if the file does not exist
    void initialize(@Nullable ElectionState stored, long nowMs) {
        int logEpoch = log.end().epoch();
        abstaining = InitialRole.abstains(stored, voters.last(), local.key(), logEpoch);
        role =
                InitialRole.of(
                        stored,
                        voters.last(),
                        local,
                        logEpoch,
                        nowMs + randomElectionTimeoutMs(),
                        nowMs + config.fetchTimeoutMs());
        if (log.isIncomplete() && role instanceof Role.Candidate r) {
            role =
                    new Role.Unattached(
                            r.epoch(), ElectionState.NO_LEADER, r.voted(), r.electionDeadlineMs());
        }
    }

    // --- Current state ---------------------------------------------------------------------------

    Role role() {
        return role;
    }

    /// See [RaftCore#setFastFailover].
    boolean isFastFailover() {
        return fastFailover;
    }

    void setFastFailover(boolean isEnabled) {
        fastFailover = isEnabled;
    }

    /// Replaces the role with an updated copy of the same type and epoch.
    void update(Role changed) {
        Invariant.check(
                changed.getClass() == role.getClass() && changed.epoch() == role.epoch(),
                "update to %s from %s changes the role or epoch",
                changed,
                role);
        role = changed;
    }

    int epoch() {
        return role.epoch();
    }

    int leaderId() {
        return role.leaderId();
    }

    boolean isLeader() {
        return role instanceof Role.Leader;
    }

    /// The last voter set in the log, committed or not.
    VoterSet voters() {
        return voters.last();
    }

    short kraftVersion() {
        return voters.lastKraftVersion();
    }

    /// Whether the last voter set in the log is committed; false when the log has none.
    boolean isVoterSetCommitted(Role.Leader leader) {
        Long offset = voters.lastOffset();
        return offset != null && offset < leader.state().highWatermark();
    }

    boolean isVoter() {
        return voters.last().contains(local.key());
    }

    /// Whether this replica neither votes nor runs for election. A voter that has lost its voting
    /// history abstains until it has followed an elected leader, unless it is the only voter. One
    /// that has lost records abstains until it has the whole log of a leader.
    boolean isAbstaining() {
        return abstaining || log.isIncomplete();
    }

    boolean isShuttingDown() {
        return shuttingDown;
    }

    boolean mayRunForElection() {
        return isVoter() && !isAbstaining() && !shuttingDown;
    }

    long highWatermark() {
        return highWatermark;
    }

    /// Returns the state that is stored, or about to be stored, in `quorum-state`.
    ElectionState election() {
        return new ElectionState(epoch(), leaderId(), role.voted(), voters.last().ids());
    }

    /// Validates a request that only the leader of `epoch` may handle, and returns the error or
    /// NONE.
    ErrorCode validateLeaderOnlyRequest(int epoch) {
        if (epoch < epoch()) {
            return ErrorCode.FENCED_LEADER_EPOCH;
        }
        if (epoch > epoch()) {
            return ErrorCode.UNKNOWN_LEADER_EPOCH;
        }
        return isLeader() ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }

    // --- Log changes -----------------------------------------------------------------------------

    void moveHighWatermark(long offset) {
        if (offset > highWatermark) {
            highWatermark = offset;
            effects.add(new Effect.MoveHighWatermark(offset));
        }
    }

    void truncate(long endOffset) {
        voters.truncate(endOffset);
        QuorumMoment.METADATA_TRUNCATING.reach();
        effects.changeLog(new Effect.Truncate(endOffset));
    }

    /// Ends abstention. Called after a successful fetch from the leader of this epoch, because this
    /// replica now adopts that leader's log.
    void onFollowedLeader() {
        if (abstaining) {
            abstaining = false;
            persist();
        }
    }

    // --- Transitions -----------------------------------------------------------------------------

    /// Moves to a higher epoch with an unknown leader, or withdraws from an election. An election
    /// deadline that is already running is kept, so that one voter cannot keep the others from
    /// starting an election by repeatedly becoming a candidate.
    void becomeUnattached(int epoch, int leaderId, long nowMs) {
        Invariant.check(
                epoch > epoch()
                        || (epoch == epoch() && role instanceof Role.Prospective)
                        || (epoch == epoch() && role instanceof Role.Candidate && shuttingDown),
                "invalid transition to unattached in epoch %d from %s",
                epoch,
                role);
        long deadlineMs =
                switch (role) {
                    case Role.Candidate r -> r.electionDeadlineMs();
                    case Role.Unattached r -> r.electionDeadlineMs();
                    case Role.Resigned r -> r.electionDeadlineMs();
                    case Role.Prospective r ->
                            r.ballot().isLost()
                                    ? nowMs + randomElectionTimeoutMs()
                                    : r.electionDeadlineMs();
                    case Role.Leader _, Role.Follower _ -> nowMs + randomElectionTimeoutMs();
                };
        ReplicaKey voted = epoch == epoch() ? role.voted() : null;
        leaveRole();
        role = new Role.Unattached(epoch, leaderId, voted, deadlineMs);
        persist();
        notifyLeaderChange(-1);
    }

    void recordVote(ReplicaKey candidate, long nowMs) {
        long deadlineMs = nowMs + randomElectionTimeoutMs();
        switch (role) {
            case Role.Unattached r -> {
                if (r.voted() == null) {
                    role = new Role.Unattached(r.epoch(), r.leaderId(), candidate, deadlineMs);
                    persist();
                }
            }
            case Role.Prospective r -> {
                if (r.voted() == null) {
                    role =
                            new Role.Prospective(
                                    r.epoch(),
                                    r.leaderId(),
                                    r.leaderEndpoints(),
                                    candidate,
                                    newBallot(),
                                    deadlineMs);
                    persist();
                }
            }
            case Role.Candidate _, Role.Leader _, Role.Follower _, Role.Resigned _ ->
                    Invariant.check(false, "a vote was granted in role " + role);
        }
    }

    void becomeProspective(long nowMs) {
        Invariant.check(
                isVoter() && !isLeader(), "invalid transition to prospective from %s", role);
        Role before = role;
        leaveRole();
        var prospective =
                new Role.Prospective(
                        before.epoch(),
                        // A former leader of this epoch keeps the leader ID, because it must not
                        // vote in this epoch again.
                        before.leaderId(),
                        before instanceof Role.Resigned ? List.of() : before.leaderEndpoints(),
                        before.voted(),
                        newBallot(),
                        nowMs + randomElectionTimeoutMs());
        role = prospective;
        if (prospective.ballot().isWon()) {
            becomeCandidate(nowMs);
        }
    }

    /// Handles a lost or timed-out pre-vote by returning to the previous leader, if there was one.
    void abandonPreVote(Role.Prospective r, long nowMs) {
        if (r.leaderId() != ElectionState.NO_LEADER && !r.leaderEndpoints().isEmpty()) {
            becomeFollower(r.epoch(), r.leaderId(), r.leaderEndpoints(), nowMs);
        } else {
            becomeUnattached(r.epoch(), r.leaderId(), nowMs);
        }
    }

    void becomeCandidate(long nowMs) {
        Invariant.check(
                role instanceof Role.Prospective && isVoter(),
                "invalid transition to candidate from %s",
                role);
        leaveRole();
        var candidate =
                new Role.Candidate(
                        epoch() + 1, local.key(), newBallot(), nowMs + randomElectionTimeoutMs());
        role = candidate;
        persist();
        QuorumMoment.CANDIDACY_BEGUN.reach();
        notifyLeaderChange(-1);
        maybeWin(candidate, nowMs);
    }

    void maybeWin(Role.Candidate candidate, long nowMs) {
        if (candidate.ballot().isWon()) {
            becomeLeader(candidate, nowMs);
        }
    }

    private void becomeLeader(Role.Candidate candidate, long nowMs) {
        VoterSet voterSet = voters.last();
        Set<Integer> granting = candidate.ballot().granting();
        long startOffset = log.end().offset();
        leaveRole();
        role =
                new Role.Leader(
                        candidate.epoch(),
                        local,
                        new LeaderState(
                                local, voterSet, startOffset, config.fetchTimeoutMs(), nowMs),
                        new FetchPurgatory(),
                        new PendingVoterChange(effects),
                        new AddressProbes(config, candidate.epoch(), requests, effects));
        persist();
        QuorumMoment.QUORUM_ELECTION_WON.reach();
        notifyLeaderChange(startOffset);
        short kraftVersion = voters.lastKraftVersion();
        effects.add(
                new Effect.AppendEpochStart(
                        candidate.epoch(),
                        local.key().id(),
                        voterSet.ids(),
                        granting,
                        kraftVersion,
                        kraftVersion >= 1 ? votersToWrite(voterSet) : null));
    }

    /// Returns the voter set to write at the start of the epoch, or null if none is needed. The set
    /// is written if it exists only in the bootstrap snapshot, or if this node's entry is outdated.
    /// A new address is left to [VoterChanges], which waits until other voters have reached it.
    private @Nullable VoterSet votersToWrite(VoterSet voterSet) {
        Long offset = voters.lastOffset();
        Invariant.check(offset != null, "kraft.version 1 without voters in log or snapshot");
        VoterNode known = voterSet.get(local.key().id());
        if (known != null
                && known.key().matches(local.key())
                && !known.equals(local)
                && (voterSet.size() == 1 || known.hasAddressOf(local, config.listener()))) {
            return voterSet.withUpdatedVoter(local);
        }
        return offset != null && offset == VoterHistory.BOOTSTRAP_OFFSET ? voterSet : null;
    }

    void becomeFollower(int epoch, int leaderId, List<QuorumEndpoint> endpoints, long nowMs) {
        Invariant.check(
                leaderId != local.key().id() && !endpoints.isEmpty() && epoch >= epoch(),
                "invalid transition to follower of %d in epoch %d",
                leaderId,
                epoch);
        Invariant.check(
                !isLeader() || epoch > epoch(),
                "a leader cannot become a follower in its own epoch");
        ReplicaKey voted = epoch == epoch() ? role.voted() : null;
        leaveRole();
        role =
                new Role.Follower(
                        epoch,
                        leaderId,
                        endpoints,
                        voted,
                        false,
                        nowMs + config.fetchTimeoutMs(),
                        null);
        persist();
        notifyLeaderChange(-1);
    }

    void becomeResigned(Role.Leader leader, long nowMs) {
        var others = new TreeSet<>(voters.last().ids());
        others.remove(local.key().id());
        leaveRole();
        role =
                new Role.Resigned(
                        leader.epoch(),
                        local,
                        others,
                        leader.state().successors(),
                        nowMs + randomElectionTimeoutMs());
        QuorumMoment.QUORUM_LEADER_RESIGNED.reach();
        effects.add(
                new Effect.ChangeLeader(ElectionState.NO_LEADER, leader.epoch(), List.of(), -1));
    }

    /// Starts the shutdown. From now on this replica does not run for election.
    void shutDown(long nowMs) {
        shuttingDown = true;
        switch (role) {
            case Role.Leader r -> becomeResigned(r, nowMs);
            case Role.Prospective r -> abandonPreVote(r, nowMs);
            case Role.Candidate r -> becomeUnattached(r.epoch(), ElectionState.NO_LEADER, nowMs);
            case Role.Unattached _, Role.Follower _, Role.Resigned _ -> {}
        }
    }

    /// Leaves the current role: abandons in-flight requests, and fails pending requests that only a
    /// leader can handle.
    private void leaveRole() {
        requests.reset();
        if (role instanceof Role.Leader leader) {
            for (RaftEvent.FetchRequested fetch : leader.fetches().takeAll()) {
                effects.reject(fetch.replyTo(), ErrorCode.NOT_LEADER_OR_FOLLOWER);
            }
            leader.voterChange()
                    .finish(ErrorCode.NOT_LEADER_OR_FOLLOWER, "The leader has resigned");
        }
    }

    private Ballot newBallot() {
        return new Ballot(voters.last(), local.key().id());
    }

    private long randomElectionTimeoutMs() {
        int timeoutMs = config.electionTimeoutMs();
        return timeoutMs + (long) random.nextInt(timeoutMs);
    }

    /// Persists the election state, unless this replica is abstaining. If an abstaining replica
    /// wrote the file, it would assume at the next startup that its voting history is complete.
    void persist() {
        if (!abstaining) {
            effects.add(new Effect.PersistElection(election(), voters.lastKraftVersion()));
        }
    }

    /// @param epochStartOffset the start offset of the epoch if this replica is the leader,
    ///   otherwise -1
    void notifyLeaderChange(long epochStartOffset) {
        effects.add(
                new Effect.ChangeLeader(
                        leaderId(), epoch(), role.leaderEndpoints(), epochStartOffset));
    }
}
