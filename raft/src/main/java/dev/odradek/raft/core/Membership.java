package dev.odradek.raft.core;

import dev.odradek.wire.ErrorCode;
import org.jspecify.annotations.Nullable;

/// The requests with which a follower maintains its own entry in the voter set. A voter whose entry
/// in the log is outdated sends UpdateRaftVoter to the leader. With `kraft.version` 0, the log has
/// no voter entries, so the voter sends UpdateRaftVoter once to each new leader.
///
/// If auto-join is enabled, a controller that is not a voter sends AddRaftVoter. If the voter set
/// still has an entry with its node ID from before it was reformatted, it first sends
/// RemoveRaftVoter.
///
/// Source: KIP-853; the timing and order follow Kafka 4.3.1.
final class Membership {
    private final QuorumConfig config;
    private final QuorumState state;
    private final LeaderHints hints;
    private final RequestManager requests;
    private int epoch = -1;
    private long dueMs;
    private boolean hasUpdatedLeader;

    Membership(QuorumConfig config, QuorumState state, LeaderHints hints, RequestManager requests) {
        this.config = config;
        this.state = state;
        this.hints = hints;
        this.requests = requests;
    }

    /// Returns the request to send to the leader instead of the next fetch, or null.
    Effect.@Nullable Request next(Role.Follower r, long nowMs) {
        if (r.epoch() != epoch) {
            epoch = r.epoch();
            hasUpdatedLeader = false;
            postpone(nowMs);
        }
        if (nowMs < dueMs || !r.hasFetched() || state.isShuttingDown()) {
            return null;
        }
        Effect.Request request = state.isVoter() ? update(r) : join();
        if (request == null) {
            postpone(nowMs);
        }
        return request;
    }

    private Effect.@Nullable Request update(Role.Follower r) {
        boolean isInLog = state.kraftVersion() >= 1;
        boolean isUpToDate =
                isInLog ? config.local().equals(state.voters().get(localId())) : hasUpdatedLeader;
        return isUpToDate ? null : new Effect.Request.UpdateVoter(r.epoch());
    }

    private Effect.@Nullable Request join() {
        if (!config.mayBecomeVoter() || !config.autoJoin() || state.kraftVersion() < 1) {
            return null;
        }
        VoterNode former = state.voters().get(localId());
        return former == null
                ? new Effect.Request.AddVoter()
                : new Effect.Request.RemoveVoter(former.key());
    }

    /// Delays the next request by a fetch timeout, so that fetches can first bring the voter set up
    /// to date.
    void postpone(long nowMs) {
        dueMs = nowMs + config.fetchTimeoutMs();
    }

    void onResponse(RaftEvent.MembershipResponded e, long nowMs) {
        boolean succeeded = e.error() == ErrorCode.NONE;
        if (!requests.onResponse(e.from(), e.number(), succeeded, nowMs)) {
            return;
        }
        RaftEvent.LeaderHint leader = e.leader();
        if (leader != null
                && e.error() != ErrorCode.UNSUPPORTED_VERSION
                && hints.handleCommonResponse(e.error(), leader, nowMs)) {
            return;
        }
        hasUpdatedLeader |= succeeded || e.error() == ErrorCode.UNSUPPORTED_VERSION;
        if (succeeded && state.role() instanceof Role.Follower r) {
            state.update(r.withSuccessfulFetch(nowMs + config.fetchTimeoutMs()));
        }
    }

    private int localId() {
        return config.local().key().id();
    }
}
