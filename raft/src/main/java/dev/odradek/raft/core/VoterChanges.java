package dev.odradek.raft.core;

import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The leader's handling of voter set changes. Changes run one at a time, because overlapping
/// changes could produce disjoint majorities. A new change is rejected until the previous one is
/// committed, even if the request for the previous change has already timed out.
///
/// Only a leader can correct a voter set, so one that elects no leader would be final. Unlike
/// Kafka, the leader therefore writes no address at which the voter has not responded, and removes
/// no voter unless a majority of the others is running.
///
/// Source: KIP-853; the order of the checks and the error codes follow Kafka 4.3.1.
final class VoterChanges {
    private static final long CAUGHT_UP_WITHIN_MS = 3_600_000;
    private static final short DYNAMIC_VOTERS_VERSION = 1;
    private static final long NO_REQUEST = -1;

    // A voter cannot fetch while its update waits for a probe, so the wait is limited to the fetch
    // timeout divided by this value. The voter's next attempt finds the result of a slower probe.
    private static final int UPDATE_WAIT_DIVISOR = 4;

    private final QuorumConfig config;
    private final QuorumState state;
    private final RequestManager requests;
    private final StepEffects effects;

    VoterChanges(
            QuorumConfig config, QuorumState state, RequestManager requests, StepEffects effects) {
        this.config = config;
        this.state = state;
        this.requests = requests;
        this.effects = effects;
    }

    // --- Requests --------------------------------------------------------------------------------

    void onAddRequested(RaftEvent.AddVoterRequested e, long nowMs) {
        VoterNode voter = e.voter();
        if (!(state.role() instanceof Role.Leader leader)) {
            effects.reject(e.replyTo(), ErrorCode.NOT_LEADER_OR_FOLLOWER);
        } else if (isMalformed(voter)) {
            effects.rejectVoterChange(
                    e.replyTo(),
                    ErrorCode.INVALID_REQUEST,
                    "A voter must have an ID, a directory ID and an endpoint for the first"
                            + " controller listener");
        } else if (mayChange(e.replyTo(), leader)) {
            if (state.voters().get(voter.key().id()) != null) {
                effects.rejectVoterChange(
                        e.replyTo(),
                        ErrorCode.DUPLICATE_VOTER,
                        "Node "
                                + voter.key().id()
                                + " is already in the voter set "
                                + state.voters());
            } else if (requests.sendIfReady(
                    voter.key().id(), voter.endpoints(), new Effect.Request.Versions(), nowMs)) {
                leader.voterChange()
                        .awaitVersions(
                                new PendingVoterChange.AwaitingVersions(
                                        e.replyTo(),
                                        nowMs + config.requestTimeoutMs(),
                                        voter,
                                        e.ackWhenCommitted()));
            } else {
                effects.rejectVoterChange(
                        e.replyTo(),
                        ErrorCode.REQUEST_TIMED_OUT,
                        "Cannot send an ApiVersions request to the new voter "
                                + voter.key()
                                + " right now; retry later");
            }
        }
    }

    void onRemoveRequested(RaftEvent.RemoveVoterRequested e, long nowMs) {
        if (!(state.role() instanceof Role.Leader leader)) {
            effects.reject(e.replyTo(), ErrorCode.NOT_LEADER_OR_FOLLOWER);
        } else if (e.voter().id() < 0 || !e.voter().hasDirectoryId()) {
            effects.rejectVoterChange(
                    e.replyTo(),
                    ErrorCode.INVALID_REQUEST,
                    "Removing a voter requires both its ID and its directory ID");
        } else if (mayChange(e.replyTo(), leader)) {
            VoterSet voters = state.voters();
            if (!voters.contains(e.voter()) || voters.size() == 1) {
                effects.rejectVoterChange(
                        e.replyTo(),
                        ErrorCode.VOTER_NOT_FOUND,
                        "Cannot remove voter " + e.voter() + " from the voter set " + voters);
            } else {
                VoterSet remaining = voters.minus(e.voter());
                leader.voterChange()
                        .verify(
                                e.replyTo(),
                                nowMs + config.requestTimeoutMs(),
                                ErrorCode.REQUEST_TIMED_OUT,
                                () -> majorityObstacle(leader, e.voter(), remaining, nowMs),
                                atMs -> write(leader, e.replyTo(), true, remaining, atMs));
            }
        }
    }

    void onUpdateRequested(RaftEvent.UpdateVoterRequested e, long nowMs) {
        VoterNode voter = e.voter();
        ErrorCode error = state.validateLeaderOnlyRequest(e.epoch());
        if (error != ErrorCode.NONE) {
            effects.reject(e.replyTo(), error);
            return;
        }
        if (isMalformed(voter)
                || voter.kraftVersionMin() < 0
                || voter.kraftVersionMax() < voter.kraftVersionMin()) {
            effects.reject(e.replyTo(), ErrorCode.INVALID_REQUEST);
            return;
        }
        if (!(state.role() instanceof Role.Leader leader) || isBusy(leader)) {
            effects.reject(e.replyTo(), ErrorCode.REQUEST_TIMED_OUT);
            return;
        }
        VoterSet voters = hasVotersInLog() ? state.voters() : leader.state().describedVoters();
        VoterNode known = voters.get(voter.key().id());
        if (!voter.supportsKraftVersion(state.kraftVersion())) {
            effects.reject(e.replyTo(), ErrorCode.INVALID_REQUEST);
        } else if (known == null || (hasVotersInLog() && !voters.contains(voter.key()))) {
            effects.reject(e.replyTo(), ErrorCode.VOTER_NOT_FOUND);
        } else {
            leader.state().recordContact(voter.key(), nowMs);
            if (!hasVotersInLog()) {
                leader.state().describedVoters(voters.withUpdatedVoter(voter));
                // Probe now, because the voter may be down at the time of the upgrade.
                leader.probes().start(voter, nowMs);
                effects.respond(e.replyTo(), new Effect.Response.Accepted());
            } else if (voter.equals(known)) {
                effects.respond(e.replyTo(), new Effect.Response.Accepted());
            } else if (voter.hasAddressOf(known, config.listener())) {
                write(leader, e.replyTo(), false, voters.withUpdatedVoter(voter), nowMs);
            } else {
                updateAddress(leader, e.replyTo(), voter, nowMs);
            }
        }
    }

    /// The error is REQUEST_TIMED_OUT whatever the cause, because INVALID_REQUEST stops a Kafka
    /// controller.
    private void updateAddress(Role.Leader leader, long replyTo, VoterNode voter, long nowMs) {
        AddressProbes probes = leader.probes();
        // A voter with a wrong address keeps retrying, and must not hold up other changes.
        long waitMs = probes.hasFailed(voter) ? 0 : config.fetchTimeoutMs() / UPDATE_WAIT_DIVISOR;
        probes.start(voter, nowMs);
        VoterSet updated = state.voters().withUpdatedVoter(voter);
        leader.voterChange()
                .verify(
                        replyTo,
                        nowMs + waitMs,
                        ErrorCode.REQUEST_TIMED_OUT,
                        () -> probes.obstacle(voter),
                        atMs -> write(leader, replyTo, false, updated, atMs));
    }

    /// Upgrades `kraft.version` to 1, which also writes the voters to the log.
    void onUpgradeRequested(RaftEvent.KraftUpgradeRequested e, long nowMs) {
        short current = state.kraftVersion();
        if (!(state.role() instanceof Role.Leader leader) || leader.epoch() != e.epoch()) {
            effects.reject(e.replyTo(), ErrorCode.NOT_CONTROLLER);
        } else if (e.version() == current) {
            effects.respond(e.replyTo(), new Effect.Response.Accepted());
        } else if (leader.voterChange().exists()
                || leader.state().highWatermark() == LeaderState.UNKNOWN) {
            effects.rejectVoterChange(
                    e.replyTo(),
                    ErrorCode.REQUEST_TIMED_OUT,
                    "The leader must commit an earlier change first; retry later");
        } else {
            VoterSet voters = leader.state().describedVoters();
            String upgradeError = upgradeError(voters, current, e.version());
            if (upgradeError != null) {
                effects.rejectVoterChange(
                        e.replyTo(), ErrorCode.INVALID_UPDATE_VERSION, upgradeError);
            } else {
                otherVoters(voters).forEach(voter -> leader.probes().start(voter, nowMs));
                leader.voterChange()
                        .verify(
                                e.replyTo(),
                                nowMs + config.requestTimeoutMs(),
                                ErrorCode.INVALID_UPDATE_VERSION,
                                () -> upgradeObstacle(leader, voters),
                                atMs -> upgrade(leader, e, voters, atMs));
            }
        }
    }

    private void upgrade(
            Role.Leader leader, RaftEvent.KraftUpgradeRequested e, VoterSet voters, long nowMs) {
        if (e.validateOnly()) {
            effects.respond(e.replyTo(), new Effect.Response.Accepted());
        } else {
            leader.voterChange().write(e.replyTo(), nowMs + config.requestTimeoutMs(), false);
            effects.changeLog(new Effect.AppendKraftVersion(e.version(), voters));
        }
    }

    private static @Nullable String upgradeError(VoterSet voters, short current, short version) {
        if (version < current || version > DYNAMIC_VOTERS_VERSION) {
            return "Cannot change kraft.version from " + current + " to " + version;
        }
        for (VoterNode voter : voters.voters()) {
            if (!voter.key().hasDirectoryId()) {
                return "Voter " + voter.key() + " has not reported its directory ID yet";
            }
            if (!voter.supportsKraftVersion(version)) {
                return "Voter " + voter.key() + " does not support kraft.version " + version;
            }
        }
        return null;
    }

    /// Whether a voter lacks an ID, a directory ID, or an endpoint for the first of
    /// `controller.listener.names`, through which replicas connect to each other.
    private boolean isMalformed(VoterNode voter) {
        return voter.key().id() < 0
                || !voter.key().hasDirectoryId()
                || voter.endpoint(config.listener()) == null;
    }

    private boolean isBusy(Role.Leader leader) {
        return leader.voterChange().exists()
                || leader.state().highWatermark() == LeaderState.UNKNOWN
                || (hasVotersInLog() && !state.isVoterSetCommitted(leader));
    }

    private boolean mayChange(long replyTo, Role.Leader leader) {
        if (leader.voterChange().exists()) {
            effects.rejectVoterChange(
                    replyTo,
                    ErrorCode.REQUEST_TIMED_OUT,
                    "Another voter change is in progress; retry later");
        } else if (leader.state().highWatermark() == LeaderState.UNKNOWN) {
            effects.rejectVoterChange(
                    replyTo,
                    ErrorCode.REQUEST_TIMED_OUT,
                    "The leader has not committed a record in its epoch yet; retry later");
        } else if (!hasVotersInLog()) {
            effects.rejectVoterChange(
                    replyTo,
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Changing voters requires kraft.version 1 or higher, but the current"
                            + " version is "
                            + state.kraftVersion());
        } else if (!state.isVoterSetCommitted(leader)) {
            effects.rejectVoterChange(
                    replyTo,
                    ErrorCode.REQUEST_TIMED_OUT,
                    "The previous voter change is not committed yet; retry later");
        } else {
            return true;
        }
        return false;
    }

    private boolean hasVotersInLog() {
        return state.kraftVersion() >= DYNAMIC_VOTERS_VERSION;
    }

    /// Continues the pending change, and stores this leader's new address once the other voters
    /// have reached it there.
    void drive(Role.Leader leader, long nowMs) {
        leader.voterChange().drive(nowMs);
        VoterNode local = config.local();
        VoterNode stored = state.voters().get(local.key().id());
        if (hasVotersInLog()
                && stored != null
                && stored.key().matches(local.key())
                && !stored.hasAddressOf(local, config.listener())
                && !isBusy(leader)
                && ownAddressObstacle(leader) == null) {
            leader.voterChange().write(NO_REQUEST, nowMs + config.requestTimeoutMs(), true);
            effects.changeLog(new Effect.AppendVoters(state.voters().withUpdatedVoter(local)));
        }
    }

    private void write(
            Role.Leader leader,
            long replyTo,
            boolean ackWhenCommitted,
            VoterSet voters,
            long nowMs) {
        leader.voterChange().write(replyTo, nowMs + config.requestTimeoutMs(), !ackWhenCommitted);
        effects.changeLog(new Effect.AppendVoters(voters));
        if (!ackWhenCommitted) {
            effects.respond(replyTo, new Effect.Response.Accepted());
        }
    }

    // --- Preconditions ---------------------------------------------------------------------------

    private List<VoterNode> otherVoters(VoterSet voters) {
        return List.copyOf(voters.minus(config.local().key()).voters());
    }

    /// Reports all wrong addresses together, so that one round of restarts can correct them.
    private @Nullable VoterSetObstacle upgradeObstacle(Role.Leader leader, VoterSet voters) {
        var reasons = new ArrayList<String>();
        boolean isFinal = true;
        for (VoterNode voter : voters.voters()) {
            VoterSetObstacle obstacle =
                    voter.key().id() == leader.leaderId()
                            ? ownAddressObstacle(leader)
                            : leader.probes().obstacle(voter);
            if (obstacle != null) {
                reasons.add(obstacle.reason());
                isFinal &= obstacle.isFinal();
            }
        }
        return reasons.isEmpty() ? null : new VoterSetObstacle(String.join(". ", reasons), isFinal);
    }

    /// Returns null if a majority has reached this leader at its advertised address, and no voter
    /// reports that it has not.
    private @Nullable VoterSetObstacle ownAddressObstacle(Role.Leader leader) {
        LeaderState followers = leader.state();
        for (ReplicaState voter : followers.voters().values()) {
            if (voter.leaderAddress == ReplicaState.LeaderAddress.MISSED) {
                return new VoterSetObstacle(describeMiss(voter.key().id()), false);
            }
        }
        List<Integer> missing =
                followers.missingForMajority(
                        state.voters(),
                        voter -> voter.leaderAddress == ReplicaState.LeaderAddress.REACHED);
        return missing.isEmpty()
                ? null
                : new VoterSetObstacle(
                        "The voters " + missing + " have not caught up yet; retry later", false);
    }

    private String describeMiss(int nodeId) {
        VoterNode local = config.local();
        return ("Controller %d cannot reach the active controller %d at its advertised address %s."
                        + " Correct advertised.listeners on node %2$d")
                .formatted(nodeId, local.key().id(), local.endpoints().getFirst().address());
    }

    private @Nullable VoterSetObstacle additionObstacle(Role.Leader leader, VoterNode voter) {
        ReplicaState observer = leader.state().known(voter.key());
        return observer != null && observer.leaderAddress == ReplicaState.LeaderAddress.MISSED
                ? new VoterSetObstacle(describeMiss(voter.key().id()), true)
                : leader.probes().obstacle(voter);
    }

    /// Returns null if a majority of the remaining voters has sent a request after `sinceMs`.
    private static @Nullable VoterSetObstacle majorityObstacle(
            Role.Leader leader, ReplicaKey removed, VoterSet remaining, long sinceMs) {
        List<Integer> missing =
                leader.state()
                        .missingForMajority(remaining, voter -> voter.lastRequestMs > sinceMs);
        return missing.isEmpty()
                ? null
                : new VoterSetObstacle(
                        ("Removing voter %d would leave the quorum without a running majority,"
                                        + " because the voters %s do not fetch. Start them, or"
                                        + " remove them first")
                                .formatted(removed.id(), missing),
                        false);
    }

    // --- ApiVersions response of the new voter ---------------------------------------------------

    void onVersionsResponse(RaftEvent.VersionsResponded e, long nowMs) {
        if (!requests.onResponse(e.from(), e.number(), e.error() == ErrorCode.NONE, nowMs)
                || !(state.role() instanceof Role.Leader leader)) {
            return;
        }
        PendingVoterChange change = leader.voterChange();
        PendingVoterChange.AwaitingVersions awaiting = change.awaiting(e.from());
        if (awaiting == null) {
            return;
        }
        var voter =
                new VoterNode(
                        awaiting.voter().key(),
                        awaiting.voter().endpoints(),
                        e.kraftVersionMin(),
                        e.kraftVersionMax());
        short kraftVersion = state.kraftVersion();
        if (e.error() != ErrorCode.NONE) {
            change.finish(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "The ApiVersions request to voter "
                            + voter.key()
                            + " failed with "
                            + e.error());
        } else if (!voter.supportsKraftVersion(kraftVersion)) {
            change.finish(
                    ErrorCode.INVALID_REQUEST,
                    "Voter " + voter.key() + " does not support kraft.version " + kraftVersion);
        } else if (!leader.state().hasObserverCaughtUp(voter.key(), nowMs - CAUGHT_UP_WITHIN_MS)) {
            change.finish(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "Voter " + voter.key() + " has not caught up with the leader's log yet");
        } else {
            VoterSet voters = state.voters().plus(voter);
            long replyTo = awaiting.replyTo();
            leader.probes().start(voter, nowMs);
            change.verify(
                    replyTo,
                    awaiting.deadlineMs(),
                    ErrorCode.REQUEST_TIMED_OUT,
                    () -> additionObstacle(leader, voter),
                    atMs -> write(leader, replyTo, awaiting.ackWhenCommitted(), voters, atMs));
        }
    }

    void onRequestFailed(Role.Leader leader, int to) {
        PendingVoterChange.AwaitingVersions awaiting = leader.voterChange().awaiting(to);
        if (awaiting != null) {
            leader.voterChange()
                    .finish(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "Voter "
                                    + awaiting.voter().key()
                                    + " did not respond at its endpoint "
                                    + Objects.requireNonNull(
                                                    awaiting.voter().endpoint(config.listener()))
                                            .address());
        }
    }
}
