package dev.odradek.raft.core;

import dev.odradek.wire.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Handles Vote, BeginQuorumEpoch and EndQuorumEpoch requests and their responses.
final class Elections {
    private final ReplicaKey local;
    private final int backoffMsMax;
    private final LogView log;
    private final QuorumState state;
    private final LeaderHints hints;
    private final RequestManager requests;
    private final StepEffects effects;

    Elections(
            QuorumConfig config,
            LogView log,
            QuorumState state,
            LeaderHints hints,
            RequestManager requests,
            StepEffects effects) {
        this.local = config.local().key();
        this.backoffMsMax = config.electionBackoffMsMax();
        this.log = log;
        this.state = state;
        this.hints = hints;
        this.requests = requests;
        this.effects = effects;
    }

    // --- Incoming requests -----------------------------------------------------------------------

    void onVoteRequested(RaftEvent.VoteRequested e, long nowMs) {
        int lastEpoch = e.lastOffset().epoch();
        boolean epochTooLow = e.preVote() ? lastEpoch > e.epoch() : lastEpoch >= e.epoch();
        if (e.lastOffset().offset() < 0 || lastEpoch < 0 || epochTooLow) {
            effects.reject(e.replyTo(), ErrorCode.INVALID_REQUEST);
            return;
        }
        if (rejectIfStaleOrInvalid(e.replyTo(), e.candidate().id(), e.epoch())) {
            return;
        }
        if (e.epoch() > state.epoch()) {
            state.becomeUnattached(e.epoch(), ElectionState.NO_LEADER, nowMs);
        }
        if (!isRecipient(e.recipient())) {
            effects.reject(e.replyTo(), ErrorCode.INVALID_VOTER_KEY);
            return;
        }
        boolean upToDate = e.lastOffset().compareTo(log.end()) >= 0;
        boolean granted =
                !state.isAbstaining()
                        && e.candidate().id() != local.id()
                        && VoteRules.grants(state.role(), e.candidate(), upToDate, e.preVote());
        if (granted && !e.preVote()) {
            state.recordVote(e.candidate(), nowMs);
            QuorumMoment.VOTE_GRANTED.reach();
        }
        effects.respond(e.replyTo(), new Effect.Response.Voted(granted));
    }

    void onBeginEpochRequested(RaftEvent.BeginEpochRequested e, long nowMs) {
        if (rejectIfStaleOrInvalid(e.replyTo(), e.leaderId(), e.epoch())) {
            return;
        }
        if (!hints.isConsistent(e.epoch(), e.leaderId())) {
            effects.reject(e.replyTo(), ErrorCode.INVALID_REQUEST);
            return;
        }
        hints.follow(new RaftEvent.LeaderHint(e.leaderId(), e.epoch(), e.leaderEndpoints()), nowMs);
        if (isRecipient(e.recipient())) {
            effects.respond(e.replyTo(), new Effect.Response.Accepted());
        } else {
            effects.reject(e.replyTo(), ErrorCode.INVALID_VOTER_KEY);
        }
    }

    void onEndEpochRequested(RaftEvent.EndEpochRequested e, long nowMs) {
        if (rejectIfStaleOrInvalid(e.replyTo(), e.leaderId(), e.epoch())) {
            return;
        }
        if (!hints.isConsistent(e.epoch(), e.leaderId())) {
            effects.reject(e.replyTo(), ErrorCode.INVALID_REQUEST);
            return;
        }
        hints.follow(new RaftEvent.LeaderHint(e.leaderId(), e.epoch(), e.leaderEndpoints()), nowMs);
        if (state.role() instanceof Role.Follower follower && follower.leaderId() == e.leaderId()) {
            state.update(follower.withLeaderSuspected(nowMs + successorBackoffMs(e.preferred())));
        }
        effects.respond(e.replyTo(), new Effect.Response.Accepted());
    }

    private boolean rejectIfStaleOrInvalid(long replyTo, int remoteId, int remoteEpoch) {
        if (remoteEpoch < state.epoch()) {
            effects.reject(replyTo, ErrorCode.FENCED_LEADER_EPOCH);
            return true;
        }
        if (remoteId < 0) {
            effects.reject(replyTo, ErrorCode.INVALID_REQUEST);
            return true;
        }
        return false;
    }

    /// Returns this replica's election backoff after the leader resigns. The most preferred
    /// successor starts an election at once, and each later successor in `preferred` waits longer,
    /// so that they do not split the vote.
    private long successorBackoffMs(List<ReplicaKey> preferred) {
        int position = 0;
        while (position < preferred.size() && !preferred.get(position).matches(local)) {
            position++;
        }
        if (position == 0) {
            return 0;
        }
        if (position >= preferred.size()) {
            return backoffMsMax;
        }
        long baseMs = (long) backoffMsMax >> (preferred.size() - 1);
        return Math.min(backoffMsMax, baseMs << (position - 1));
    }

    private boolean isRecipient(@Nullable ReplicaKey recipient) {
        return recipient == null || recipient.matches(local);
    }

    // --- Incoming responses ----------------------------------------------------------------------

    void onVoteResponse(RaftEvent.VoteResponded e, long nowMs) {
        if (!requests.onResponse(e.from(), e.number(), e.error() == ErrorCode.NONE, nowMs)) {
            return;
        }
        if (e.error() == ErrorCode.UNSUPPORTED_VERSION) {
            if (state.role() instanceof Role.Prospective) {
                // The voter does not support pre-vote, so the election must proceed without it.
                state.becomeCandidate(nowMs);
            }
            return;
        }
        if (hints.handleCommonResponse(e.error(), e.leader(), nowMs)) {
            return;
        }
        switch (state.role()) {
            case Role.Prospective r -> {
                r.ballot().count(e.from(), e.granted());
                if (r.ballot().isWon()) {
                    state.becomeCandidate(nowMs);
                } else if (r.ballot().isLost()) {
                    state.abandonPreVote(r, nowMs);
                }
            }
            case Role.Candidate r -> {
                r.ballot().count(e.from(), e.granted());
                state.maybeWin(r, nowMs);
            }
            case Role.Unattached _, Role.Leader _, Role.Follower _, Role.Resigned _ -> {}
        }
    }

    void onBeginEpochResponse(RaftEvent.BeginEpochResponded e, long nowMs) {
        if (requests.onResponse(e.from(), e.number(), e.error() == ErrorCode.NONE, nowMs)) {
            hints.handleCommonResponse(e.error(), e.leader(), nowMs);
        }
    }

    void onEndEpochResponse(RaftEvent.EndEpochResponded e, long nowMs) {
        if (requests.onResponse(e.from(), e.number(), e.error() == ErrorCode.NONE, nowMs)
                && !hints.handleCommonResponse(e.error(), e.leader(), nowMs)
                && state.role() instanceof Role.Resigned resigned) {
            state.update(resigned.acked(e.from()));
        }
    }

    // --- Outgoing requests -----------------------------------------------------------------------

    void requestVotes(Ballot ballot, boolean preVote, long nowMs) {
        if (ballot.isLost()) {
            return;
        }
        for (int id : ballot.unrecorded()) {
            VoterNode voter = state.voters().get(id);
            if (voter != null) {
                var request =
                        new Effect.Request.Vote(voter.key(), state.epoch(), log.end(), preVote);
                requests.sendIfReady(id, voter.endpoints(), request, nowMs);
            }
        }
    }

    /// Returns the next time at which [#requestVotes] may send a request.
    long nextVoteRequestMs(Ballot ballot) {
        return ballot.isLost() ? Long.MAX_VALUE : readyAtMs(ballot.unrecorded());
    }

    void endEpoch(Role.Resigned resigned, long nowMs) {
        var request = new Effect.Request.EndEpoch(resigned.epoch(), resigned.preferred());
        for (int voter : resigned.unacked()) {
            requests.sendIfReady(voter, state.voters().endpoints(voter), request, nowMs);
        }
    }

    /// Returns the next time at which [#endEpoch] may send a request.
    long nextEndEpochMs(Role.Resigned resigned) {
        return readyAtMs(resigned.unacked());
    }

    private long readyAtMs(Iterable<Integer> voters) {
        long atMs = Long.MAX_VALUE;
        for (int id : voters) {
            // No request is sent to a voter without an endpoint.
            if (id != local.id() && !state.voters().endpoints(id).isEmpty()) {
                atMs = Math.min(atMs, requests.readyAtMs(id));
            }
        }
        return atMs;
    }
}
