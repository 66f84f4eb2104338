package dev.odradek.raft.core;

import dev.odradek.wire.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The leader's handling of voter set changes. Changes run one at a time, because overlapping
/// changes could produce disjoint majorities. A new change is rejected until the previous one is
/// committed, even if the request for the previous change has already timed out.
///
/// Source: KIP-853; the order of the checks and the error codes follow Kafka 4.3.1.
final class VoterChanges {
    private static final long CAUGHT_UP_WITHIN_MS = 3_600_000;
    private static final short DYNAMIC_VOTERS_VERSION = 1;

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
                leader.voterChange().write(e.replyTo(), nowMs + config.requestTimeoutMs(), false);
                effects.changeLog(new Effect.AppendVoters(voters.minus(e.voter())));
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
        if (!(state.role() instanceof Role.Leader leader)
                || leader.voterChange().exists()
                || leader.state().highWatermark() == LeaderState.UNKNOWN
                || (hasVotersInLog() && !state.isVoterSetCommitted(leader))) {
            effects.reject(e.replyTo(), ErrorCode.REQUEST_TIMED_OUT);
            return;
        }
        VoterSet voters = hasVotersInLog() ? state.voters() : leader.state().describedVoters();
        if (!voter.supportsKraftVersion(state.kraftVersion())) {
            effects.reject(e.replyTo(), ErrorCode.INVALID_REQUEST);
        } else if (hasVotersInLog()
                ? !voters.contains(voter.key())
                : voters.get(voter.key().id()) == null) {
            effects.reject(e.replyTo(), ErrorCode.VOTER_NOT_FOUND);
        } else {
            if (!hasVotersInLog()) {
                leader.state().describedVoters(voters.withUpdatedVoter(voter));
            } else if (!voter.equals(voters.get(voter.key().id()))) {
                effects.changeLog(new Effect.AppendVoters(voters.withUpdatedVoter(voter)));
            }
            leader.state().recordContact(voter.key(), nowMs);
            effects.respond(e.replyTo(), new Effect.Response.Accepted());
        }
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
            } else if (e.validateOnly()) {
                effects.respond(e.replyTo(), new Effect.Response.Accepted());
            } else {
                leader.voterChange().write(e.replyTo(), nowMs + config.requestTimeoutMs(), false);
                effects.changeLog(new Effect.AppendKraftVersion(e.version(), voters));
            }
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
        List<QuorumEndpoint> own = config.local().endpoints();
        String listener = own.isEmpty() ? "" : own.getFirst().listener();
        return voter.key().id() < 0
                || !voter.key().hasDirectoryId()
                || voter.endpoints().stream().noneMatch(e -> e.listener().equals(listener));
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
            change.write(awaiting.replyTo(), awaiting.deadlineMs(), !awaiting.ackWhenCommitted());
            if (!awaiting.ackWhenCommitted()) {
                effects.respond(awaiting.replyTo(), new Effect.Response.Accepted());
            }
            effects.changeLog(new Effect.AppendVoters(state.voters().plus(voter)));
        }
    }

    void onRequestFailed(Role.Leader leader, int to) {
        PendingVoterChange.AwaitingVersions awaiting = leader.voterChange().awaiting(to);
        if (awaiting != null) {
            leader.voterChange()
                    .finish(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "Voter " + awaiting.voter().key() + " did not respond at its endpoint");
        }
    }
}
