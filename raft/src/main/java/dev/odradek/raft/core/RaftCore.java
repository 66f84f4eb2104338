package dev.odradek.raft.core;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One replica of the metadata quorum as a state machine. [#step] takes an event and returns the
/// effects to perform, in order. The driver performs them before the next step. In particular, the
/// election state is on disk before any response or request that depends on it is sent; otherwise a
/// crash could let a replica vote twice in one epoch.
///
/// This class only dispatches events. [QuorumState] holds the role and its transitions;
/// [Elections], [LeaderHandler], [FollowerFetcher] and [VoterChanges] change it and write to
/// [StepEffects].
///
/// Source: KIP-595 (the protocol), KIP-630 (snapshots), KIP-853 (voter sets), KIP-996 (pre-vote),
/// KIP-835 (check quorum); the responses match those of Kafka 4.3.1.
@OwnedBy("the driver's queue")
public final class RaftCore {
    final ReplicaKey local;
    private final VoterHistory voters;
    private final StepEffects effects = new StepEffects();
    private final RequestManager requests;
    final QuorumState state;
    private final LeaderHints hints;
    private final Elections elections;
    private final LeaderHandler leading;
    private final FollowerFetcher following;
    private final VoterChanges voterChanges;
    // Whether this replica was the leader when the shutdown began. If so, the shutdown waits for
    // the handover to another voter.
    private boolean handingOver;

    /// @param voters the voter sets in the log and its latest snapshot
    /// @param stored the content of `quorum-state`, or null if the file does not exist
    /// @param random the source of election timeouts
    public RaftCore(
            QuorumConfig config,
            LogView log,
            VoterHistory voters,
            @Nullable ElectionState stored,
            RandomGenerator random,
            long nowMs) {
        this.local = config.local().key();
        Invariant.check(local.hasDirectoryId(), "the local replica has no directory ID");
        this.voters = voters;
        this.requests = new RequestManager(config, effects);
        this.state = new QuorumState(config, log, voters, random, requests, effects);
        state.initialize(stored, nowMs);
        this.hints = new LeaderHints(local.id(), state);
        this.elections = new Elections(config, log, state, hints, requests, effects);
        this.leading = new LeaderHandler(local.id(), log, state, requests, effects);
        this.following = new FollowerFetcher(config, log, state, hints, requests, effects);
        this.voterChanges = new VoterChanges(config, state, requests, effects);
    }

    /// Resumes from the stored state. A sole voter is the leader of a new epoch when this returns.
    /// Called once, before the first step.
    public List<Effect> start(long nowMs) {
        effects.begin();
        state.persist();
        switch (state.role()) {
            case Role.Candidate r -> state.maybeWin(r, nowMs);
            case Role.Unattached _, Role.Follower _, Role.Resigned _
                    when state.voters().isOnly(local) && !state.isAbstaining() ->
                    state.becomeProspective(nowMs);
            // Announce the leader from the stored election state now, because no later transition
            // would.
            case Role.Follower _ -> state.notifyLeaderChange(-1);
            case Role.Unattached _, Role.Prospective _, Role.Leader _, Role.Resigned _ -> {}
        }
        drive(nowMs);
        return effects.all();
    }

    /// Shortens the failover from a leader that is frozen, and so refuses no connections. Voters
    /// run one after another, because their fetch timeouts expire together and would split the
    /// vote. A replica that looks for the new leader does not wait for the timeout of its query to
    /// the frozen one. Off by default.
    public void setFastFailover(boolean isEnabled) {
        state.setFastFailover(isEnabled);
    }

    /// @param nowMs the current time, which never decreases
    public List<Effect> step(RaftEvent event, long nowMs) {
        effects.begin();
        requests.expire(nowMs);
        switch (event) {
            case RaftEvent.Tick _ -> {}
            case RaftEvent.VoteRequested e -> elections.onVoteRequested(e, nowMs);
            case RaftEvent.BeginEpochRequested e -> elections.onBeginEpochRequested(e, nowMs);
            case RaftEvent.EndEpochRequested e -> elections.onEndEpochRequested(e, nowMs);
            case RaftEvent.FetchRequested e -> leading.onFetchRequested(e, nowMs);
            case RaftEvent.SnapshotRequested e -> leading.onSnapshotRequested(e, nowMs);
            case RaftEvent.AddVoterRequested e -> voterChanges.onAddRequested(e, nowMs);
            case RaftEvent.RemoveVoterRequested e -> voterChanges.onRemoveRequested(e, nowMs);
            case RaftEvent.UpdateVoterRequested e -> voterChanges.onUpdateRequested(e, nowMs);
            case RaftEvent.KraftUpgradeRequested e -> voterChanges.onUpgradeRequested(e, nowMs);
            case RaftEvent.VoteResponded e -> elections.onVoteResponse(e, nowMs);
            case RaftEvent.BeginEpochResponded e -> elections.onBeginEpochResponse(e, nowMs);
            case RaftEvent.EndEpochResponded e -> elections.onEndEpochResponse(e, nowMs);
            case RaftEvent.FetchResponded e -> following.onFetchResponse(e, nowMs);
            case RaftEvent.SnapshotResponded e -> following.onSnapshotResponse(e, nowMs);
            case RaftEvent.VersionsResponded e -> voterChanges.onVersionsResponse(e, nowMs);
            case RaftEvent.LeaderReported e ->
                    hints.handleCommonResponse(e.error(), e.leader(), nowMs);
            case RaftEvent.ProbeResponded e -> {
                if (state.role() instanceof Role.Leader leader) {
                    leader.probes().onResponse(e, nowMs);
                }
            }
            case RaftEvent.MembershipResponded e -> following.onMembershipResponse(e, nowMs);
            case RaftEvent.RequestFailed e -> onRequestFailed(e, nowMs);
            case RaftEvent.Appended _ -> {
                if (state.role() instanceof Role.Leader leader) {
                    leading.onLogGrown(leader, nowMs);
                }
            }
            case RaftEvent.Flushed e -> {
                if (state.role() instanceof Role.Leader leader) {
                    leading.onFlushed(leader, e.endOffset(), nowMs);
                }
            }
            case RaftEvent.SnapshotInstalled e -> state.moveHighWatermark(e.id().offset());
            case RaftEvent.VotersRead e -> {
                voters.votersAt(e.offset(), e.voters());
                if (state.role() instanceof Role.Leader leader) {
                    leading.onVotersRead(leader, e, nowMs);
                }
            }
            case RaftEvent.KraftVersionRead e -> voters.kraftVersionAt(e.offset(), e.version());
            case RaftEvent.ResignRequested e -> {
                if (state.role() instanceof Role.Leader leader && leader.epoch() == e.epoch()) {
                    state.becomeResigned(leader, nowMs);
                }
            }
            case RaftEvent.ShutdownRequested _ -> {
                handingOver |= isLeader();
                state.shutDown(nowMs);
            }
        }
        drive(nowMs);
        return effects.all();
    }

    private void onRequestFailed(RaftEvent.RequestFailed e, long nowMs) {
        if (!requests.onResponse(e.from(), e.number(), false, nowMs)) {
            return;
        }
        if (state.role() instanceof Role.Follower r && r.leaderId() == e.from()) {
            following.onLeaderFailed(r, e.connectionRefused(), nowMs);
        } else if (state.role() instanceof Role.Leader r) {
            voterChanges.onRequestFailed(r, e.from());
        }
    }

    /// Performs the work that is due, either because time has passed or as a result of the last
    /// event.
    private void drive(long nowMs) {
        switch (state.role()) {
            case Role.Unattached r -> {
                if (state.mayRunForElection() && nowMs >= r.electionDeadlineMs()) {
                    state.becomeProspective(nowMs);
                    drive(nowMs);
                } else {
                    following.findLeader(nowMs);
                }
            }
            case Role.Prospective r -> {
                if (nowMs >= r.electionDeadlineMs()) {
                    state.abandonPreVote(r, nowMs);
                    drive(nowMs);
                } else {
                    elections.requestVotes(r.ballot(), true, nowMs);
                }
            }
            case Role.Candidate r -> {
                if (nowMs >= r.electionDeadlineMs()) {
                    state.becomeProspective(nowMs);
                    drive(nowMs);
                } else {
                    elections.requestVotes(r.ballot(), false, nowMs);
                }
            }
            case Role.Leader r -> {
                // A leader that was removed from the voters keeps leading until the removal is
                // committed (KIP-853).
                boolean isRemoved = !isVoter() && state.isVoterSetCommitted(r);
                if (nowMs >= r.state().checkQuorumDeadlineMs() || isRemoved) {
                    state.becomeResigned(r, nowMs);
                    drive(nowMs);
                } else {
                    voterChanges.drive(r, nowMs);
                    leading.drive(r, nowMs);
                }
            }
            case Role.Follower r -> {
                if (state.mayRunForElection() && nowMs >= r.fetchDeadlineMs()) {
                    following.onFetchTimeout(r, nowMs);
                    drive(nowMs);
                } else if (!effects.changesLog()) {
                    following.drive(r, nowMs);
                }
            }
            case Role.Resigned r -> {
                if (nowMs >= r.electionDeadlineMs()) {
                    state.becomeUnattached(r.epoch() + 1, ElectionState.NO_LEADER, nowMs);
                    drive(nowMs);
                } else {
                    elections.endEpoch(r, nowMs);
                }
            }
        }
    }

    /// Returns the time in milliseconds at which [RaftEvent.Tick] is due if no other event occurs.
    /// The time is never in the past.
    public long nextTickMs() {
        return switch (state.role()) {
            case Role.Unattached r ->
                    Math.min(
                            state.mayRunForElection() ? r.electionDeadlineMs() : Long.MAX_VALUE,
                            following.nextSearchMs());
            case Role.Prospective r ->
                    Math.min(r.electionDeadlineMs(), elections.nextVoteRequestMs(r.ballot()));
            case Role.Candidate r ->
                    Math.min(r.electionDeadlineMs(), elections.nextVoteRequestMs(r.ballot()));
            case Role.Leader r -> leading.nextTickMs(r);
            case Role.Follower r -> following.nextTickMs(r);
            case Role.Resigned r -> Math.min(r.electionDeadlineMs(), elections.nextEndEpochMs(r));
        };
    }

    // --- Queries for the driver and its callers --------------------------------------------------

    public int epoch() {
        return state.epoch();
    }

    public int leaderId() {
        return state.leaderId();
    }

    /// Whether this replica leads, or follows a leader that responds. In contrast, [#leaderId]
    /// keeps naming a failed leader until the next epoch begins.
    public boolean hasLiveLeader() {
        return isLeader() || (state.role() instanceof Role.Follower r && r.hasFetched());
    }

    /// Returns the leader's endpoints, or an empty list if they are unknown.
    public List<QuorumEndpoint> leaderEndpoints() {
        return state.role().leaderEndpoints();
    }

    public boolean isLeader() {
        return state.isLeader();
    }

    /// See [QuorumState#isAbstaining].
    public boolean isAbstaining() {
        return state.isAbstaining();
    }

    /// Whether this replica can complete its shutdown: it was not the leader, all other voters have
    /// acknowledged its resignation, or another voter leads.
    public boolean canShutDown() {
        return switch (state.role()) {
            case Role.Leader _ -> false;
            case Role.Resigned r -> r.unacked().isEmpty();
            case Role.Follower _ -> true;
            case Role.Unattached _, Role.Prospective _, Role.Candidate _ -> !handingOver;
        };
    }

    public boolean isVoter() {
        return state.isVoter();
    }

    public VoterHistory voters() {
        return voters;
    }

    /// Returns the high watermark, or -1 until it is known. It never decreases while this replica
    /// runs.
    public long highWatermark() {
        return state.highWatermark();
    }

    /// Returns the highest offset that this node knows the quorum to have committed up to, or -1.
    /// It exceeds [#highWatermark] while a follower has not fetched all committed records.
    public long catchUpOffset() {
        return Math.max(state.highWatermark(), following.catchUpOffset());
    }

    /// Whether the local log has all committed records, as far as this replica knows. A leader must
    /// have committed a record of its epoch, and any other replica must have reached the high
    /// watermark of its latest fetch response.
    public boolean isCaughtUp() {
        long committed = isLeader() ? leaderHighWatermark() : following.leaderHighWatermark();
        return committed >= 0 && state.highWatermark() >= committed;
    }

    /// Returns the high watermark that this replica reports as the leader. Returns -1 if it is not
    /// the leader, or has not yet committed a record in its epoch.
    public long leaderHighWatermark() {
        return state.role() instanceof Role.Leader r
                ? r.state().highWatermark()
                : LeaderState.UNKNOWN;
    }

    /// Returns the candidate that this replica voted for in the current epoch, or null.
    public @Nullable ReplicaKey voted() {
        // A leader has voted for itself, although its stored state does not record that.
        return state.role() instanceof Role.Leader ? local : state.role().voted();
    }

    /// Whether this replica leads and is changing the voters.
    public boolean isChangingVoters() {
        return state.role() instanceof Role.Leader r && r.voterChange().exists();
    }

    /// Returns the progress of the voters by node ID. Empty unless this replica is the leader.
    public Map<Integer, ReplicaState> voterStates() {
        return state.role() instanceof Role.Leader r ? r.state().voters() : Map.of();
    }

    /// Returns the progress of the observers. Empty unless this replica is the leader.
    public Map<ReplicaKey, ReplicaState> observerStates(long nowMs) {
        return state.role() instanceof Role.Leader r ? r.state().observers(nowMs) : Map.of();
    }

    /// Returns the name of the role, as in Kafka's metrics and logs.
    public String roleName() {
        return switch (state.role()) {
            case Role.Unattached _ -> isVoter() ? "unattached" : "observer";
            case Role.Prospective _ -> "prospective";
            case Role.Candidate _ -> "candidate";
            case Role.Leader _ -> "leader";
            case Role.Follower _ -> isVoter() ? "follower" : "observer";
            case Role.Resigned _ -> "resigned";
        };
    }
}
