package dev.odradek.raft.core;

import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.wire.ErrorCode;

/// The behavior of a follower or observer. It fetches records or a snapshot from the leader,
/// truncates its log to the point of divergence, and looks for a leader if it knows none or the
/// current one is unresponsive.
final class FollowerFetcher {
    // When the leader is unreachable, the voters start their elections one after another, in node
    // ID order. The delay between two voters is electionBackoffMsMax divided by this value, which
    // is long enough for the earlier voter to be elected.
    private static final int CANDIDACY_DELAY_DIVISOR = 10;

    private final QuorumConfig config;
    private final ReplicaKey local;
    private final LogView log;
    private final QuorumState state;
    private final LeaderHints hints;
    private final RequestManager requests;
    private final StepEffects effects;
    private final LeaderDiscovery discovery;
    private final Membership membership;
    // The last high watermark that a leader reported in a Fetch response that showed no divergence
    // from the local log.
    private long leaderHighWatermark = LeaderState.UNKNOWN;
    // The end of the committed records that follow the latest snapshot that was offered.
    private long endAfterSnapshot = LeaderState.UNKNOWN;

    FollowerFetcher(
            QuorumConfig config,
            LogView log,
            QuorumState state,
            LeaderHints hints,
            RequestManager requests,
            StepEffects effects) {
        this.config = config;
        this.local = config.local().key();
        this.log = log;
        this.state = state;
        this.hints = hints;
        this.requests = requests;
        this.effects = effects;
        this.discovery = new LeaderDiscovery(config, state, requests);
        this.membership = new Membership(config, state, hints, requests);
    }

    void drive(Role.Follower r, long nowMs) {
        followHighWatermark();
        if (nowMs >= r.fetchDeadlineMs()) {
            // Only an observer gets here, because a voter would have started an election at the
            // fetch timeout. A silent leader causes no RequestFailed that would still count, since
            // the next fetch has replaced the request by then.
            r = r.withLeaderSuspected(r.fetchDeadlineMs());
            state.update(r);
            // The voters may know a newer leader.
            findLeader(nowMs);
        }
        if (!requests.isReady(r.leaderId(), nowMs)) {
            return;
        }
        Effect.Request request = membership.next(r, nowMs);
        if (request == null) {
            request = nextFetch(r);
        } else {
            membership.postpone(nowMs);
        }
        requests.sendIfReady(r.leaderId(), r.leaderEndpoints(), request, nowMs);
    }

    private Effect.Request nextFetch(Role.Follower r) {
        Role.Download download = r.download();
        return download == null
                ? fetchRequest()
                : new Effect.Request.FetchSnapshot(
                        r.epoch(),
                        download.id(),
                        download.position(),
                        config.fetchSnapshotBytesMax());
    }

    void findLeader(long nowMs) {
        discovery.maybeSend(fetchRequest(), nowMs);
    }

    long nextSearchMs() {
        return discovery.nextMs();
    }

    /// Returns the next time at which [#drive] has work to do, or at which the follower starts an
    /// election.
    long nextTickMs(Role.Follower r) {
        long timeoutMs =
                state.mayRunForElection()
                        ? r.fetchDeadlineMs()
                        : Math.max(r.fetchDeadlineMs(), discovery.nextMs());
        return Math.min(requests.readyAtMs(r.leaderId()), timeoutMs);
    }

    void onMembershipResponse(RaftEvent.MembershipResponded e, long nowMs) {
        membership.onResponse(e, nowMs);
    }

    /// Handles a failed request to the leader. If the connection was refused, the follower starts
    /// an election without waiting for the fetch timeout. This is safe because the pre-vote fails
    /// if the other voters can still reach the leader. All voters usually see the failure at the
    /// same time, so they stagger their candidacies to avoid a split vote.
    void onLeaderFailed(Role.Follower r, boolean connectionRefused, long nowMs) {
        long deadlineMs = r.fetchDeadlineMs();
        if (connectionRefused) {
            deadlineMs = Math.min(deadlineMs, nowMs + candidacyDelayMs(r.leaderId()));
        }
        state.update(r.withLeaderSuspected(deadlineMs));
    }

    /// Handles the fetch timeout of a voter. With [RaftCore#setFastFailover], it grants pre-votes
    /// from now on, but waits for its turn to run. Even the first voter waits, because the others
    /// reject it until their own timeouts have expired, and it may be the only one that can win.
    void onFetchTimeout(Role.Follower r, long nowMs) {
        if (state.isFastFailover() && r.hasFetched()) {
            long delayMs = candidacyStepMs() + candidacyDelayMs(r.leaderId());
            state.update(r.withLeaderSuspected(nowMs + delayMs));
        } else {
            state.becomeProspective(nowMs);
        }
    }

    private long candidacyDelayMs(int leaderId) {
        VoterSet voters = state.voters();
        if (!voters.contains(local)) {
            return 0;
        }
        int before = voters.ids().headSet(local.id()).size();
        int position = leaderId < local.id() && voters.get(leaderId) != null ? before - 1 : before;
        return Math.min(config.electionBackoffMsMax(), position * candidacyStepMs());
    }

    private long candidacyStepMs() {
        return config.electionBackoffMsMax() / CANDIDACY_DELAY_DIVISOR;
    }

    private Effect.Request fetchRequest() {
        OffsetAndEpoch end = log.end();
        return new Effect.Request.Fetch(
                state.epoch(),
                end.offset(),
                end.epoch(),
                state.highWatermark(),
                config.fetchBytesMax());
    }

    void onFetchResponse(RaftEvent.FetchResponded e, long nowMs) {
        if (!requests.onResponse(e.from(), e.number(), e.error() == ErrorCode.NONE, nowMs)) {
            return;
        }
        if (hasResigned(e) && state.role() instanceof Role.Follower r && !state.isVoter()) {
            // Voters receive EndQuorumEpoch, but an observer must discover the new leader itself.
            state.update(r.withLeaderSuspected(nowMs));
        }
        if (hints.handleCommonResponse(e.error(), e.leader(), nowMs)
                || !(state.role() instanceof Role.Follower r)
                // A bootstrap server that turns out to be the leader is queried again under its
                // real ID.
                || e.from() != r.leaderId()
                || e.error() != ErrorCode.NONE) {
            return;
        }
        OffsetAndEpoch diverging = e.diverging();
        OffsetAndEpoch snapshot = e.snapshot();
        if (diverging != null) {
            state.truncate(truncationOffset(diverging));
        } else if (snapshot != null) {
            r = r.downloading(new Role.Download(snapshot, 0));
            effects.add(new Effect.BeginDownload(snapshot));
            QuorumMoment.SNAPSHOT_DOWNLOAD_BEGUN.reach();
            // A leader without a high watermark has yet to commit a record after the snapshot.
            endAfterSnapshot = e.highWatermark() < 0 ? snapshot.offset() + 1 : e.highWatermark();
        } else {
            if (e.records().sizeBytes() > 0) {
                effects.changeLog(new Effect.AppendFetched(e.records(), r.epoch()));
                if (config.mayBecomeVoter()) {
                    effects.add(new Effect.Flush());
                }
            } else if (log.isIncomplete()) {
                // Reaching the high watermark would not do: the leader may yet advance it with an
                // acknowledgment from before the loss.
                effects.add(new Effect.MarkComplete());
            }
            leaderHighWatermark = e.highWatermark();
        }
        state.onFollowedLeader();
        state.update(r.withSuccessfulFetch(nowMs + config.fetchTimeoutMs()));
    }

    private boolean hasResigned(RaftEvent.FetchResponded e) {
        return e.from() == state.leaderId()
                && e.leader().epoch() == state.epoch()
                && e.error() == ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }

    /// Returns the high watermark of the latest fetch response, or -1 if there is none.
    long leaderHighWatermark() {
        return leaderHighWatermark;
    }

    /// Returns the offset that this replica must reach before its metadata is current, or -1. A
    /// broker that took a snapshot for current would discard the logs of all later topics.
    long catchUpOffset() {
        return Math.max(leaderHighWatermark, endAfterSnapshot);
    }

    /// Advances the high watermark to the leader's, up to the local log end offset.
    private void followHighWatermark() {
        long known = Math.min(leaderHighWatermark, log.end().offset());
        if (known >= 0) {
            state.moveHighWatermark(known);
        }
    }

    /// Returns the offset to which the local log must be truncated. `leaderEnd` is the diverging
    /// epoch from the Fetch response: the leader's largest epoch that is not greater than the last
    /// local epoch, with its end offset. Source: KIP-595, which repeats the truncation of KIP-320
    /// until the logs match.
    private long truncationOffset(OffsetAndEpoch leaderEnd) {
        OffsetAndEpoch localEnd = log.endOfEpoch(leaderEnd.epoch());
        return localEnd.epoch() == leaderEnd.epoch()
                ? Math.min(localEnd.offset(), leaderEnd.offset())
                : localEnd.offset();
    }

    void onSnapshotResponse(RaftEvent.SnapshotResponded e, long nowMs) {
        if (!requests.onResponse(e.from(), e.number(), e.error() == ErrorCode.NONE, nowMs)) {
            return;
        }
        if (state.role() instanceof Role.Follower follower
                && (e.error() == ErrorCode.SNAPSHOT_NOT_FOUND
                        || e.error() == ErrorCode.POSITION_OUT_OF_RANGE)) {
            // The leader has deleted the snapshot. The next fetch returns the ID of its
            // replacement.
            state.update(follower.downloading(null));
            return;
        }
        if (hints.handleCommonResponse(e.error(), e.leader(), nowMs)
                || !(state.role() instanceof Role.Follower r)
                || e.error() != ErrorCode.NONE) {
            return;
        }
        Role.Download download = r.download();
        if (download == null
                || !download.id().equals(e.id())
                || download.position() != e.position()) {
            return;
        }
        effects.add(new Effect.StoreDownload(e.id(), e.position(), e.bytes()));
        long position = e.position() + e.bytes().sizeBytes();
        Role.Follower next = r.withSuccessfulFetch(nowMs + config.fetchTimeoutMs());
        if (position >= e.sizeBytes()) {
            effects.changeLog(new Effect.FinishDownload(e.id()));
            state.update(next.downloading(null));
        } else {
            state.update(next.downloading(new Role.Download(e.id(), position)));
        }
        state.onFollowedLeader();
    }
}
