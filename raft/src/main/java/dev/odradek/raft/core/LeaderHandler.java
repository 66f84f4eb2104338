package dev.odradek.raft.core;

import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.wire.ErrorCode;
import java.util.List;

/// The behavior of a leader toward its followers. It responds to fetches, delays them until there
/// is new data, and sends BeginQuorumEpoch to voters that are not fetching.
final class LeaderHandler {
    private static final int MAX_RESPONSE_BYTES = 8 * 1024 * 1024;

    private final int localId;
    private final LogView log;
    private final QuorumState state;
    private final RequestManager requests;
    private final StepEffects effects;

    LeaderHandler(
            int localId,
            LogView log,
            QuorumState state,
            RequestManager requests,
            StepEffects effects) {
        this.localId = localId;
        this.log = log;
        this.state = state;
        this.requests = requests;
        this.effects = effects;
    }

    // --- Requests from followers -----------------------------------------------------------------

    void onFetchRequested(RaftEvent.FetchRequested e, long nowMs) {
        if (e.maxWaitMs() < 0 || e.offset() < 0 || e.lastEpoch() < 0 || e.lastEpoch() > e.epoch()) {
            effects.reject(e.replyTo(), ErrorCode.INVALID_REQUEST);
            return;
        }
        ErrorCode error = state.validateLeaderOnlyRequest(e.epoch());
        if (error != ErrorCode.NONE) {
            effects.reject(e.replyTo(), error);
            return;
        }
        if (!(state.role() instanceof Role.Leader leader) || e.replica().id() == localId) {
            effects.reject(e.replyTo(), ErrorCode.UNKNOWN_SERVER_ERROR);
            return;
        }
        long knownBefore = leader.state().highWatermark();
        Effect.Response response = fetch(e, leader.state(), nowMs);
        leader.state().onFetchArrived(e, nowMs);
        leader.probes().onFetch(e.replica(), nowMs);
        boolean nothingNew =
                response instanceof Effect.Response.Empty empty
                        && empty.highWatermark() <= e.highWatermark();
        if (nothingNew && e.maxWaitMs() > 0) {
            leader.fetches().add(e, nowMs + e.maxWaitMs());
        } else {
            effects.respond(e.replyTo(), response);
        }
        if (leader.state().highWatermark() > knownBefore) {
            onHighWatermark(leader, nowMs);
        }
    }

    private Effect.Response fetch(RaftEvent.FetchRequested e, LeaderState followers, long nowMs) {
        return switch (ValidOffsetAndEpoch.of(log, e.offset(), e.lastEpoch())) {
            case ValidOffsetAndEpoch.Valid _ -> {
                long logEnd = log.end().offset();
                followers.fetched(e.replica(), e.offset(), logEnd, nowMs);
                long highWatermark = followers.highWatermark();
                yield e.offset() < logEnd
                        ? new Effect.Response.Read(e.offset(), bounded(e.bytesMax()), highWatermark)
                        : new Effect.Response.Empty(highWatermark);
            }
            case ValidOffsetAndEpoch.Diverging d ->
                    new Effect.Response.Diverging(d.end(), followers.highWatermark());
            case ValidOffsetAndEpoch.Snapshot s ->
                    new Effect.Response.Snapshot(s.id(), followers.highWatermark());
        };
    }

    void onSnapshotRequested(RaftEvent.SnapshotRequested e, long nowMs) {
        ErrorCode error = state.validateLeaderOnlyRequest(e.epoch());
        Long sizeBytes = e.sizeBytes();
        if (error != ErrorCode.NONE) {
            effects.reject(e.replyTo(), error);
        } else if (sizeBytes == null || e.id().equals(OffsetAndEpoch.ZERO)) {
            effects.reject(e.replyTo(), ErrorCode.SNAPSHOT_NOT_FOUND);
        } else if (e.position() < 0 || e.position() >= sizeBytes) {
            effects.reject(e.replyTo(), ErrorCode.POSITION_OUT_OF_RANGE);
        } else {
            if (state.role() instanceof Role.Leader leader) {
                leader.state().recordContact(e.replica(), nowMs);
                leader.state().onRequestArrived(e.replica(), nowMs);
            }
            effects.respond(
                    e.replyTo(),
                    new Effect.Response.SnapshotSlice(e.id(), e.position(), bounded(e.bytesMax())));
        }
    }

    /// Caps the size of a response, regardless of the size that the replica requested.
    private static int bounded(int bytesMax) {
        return Math.clamp(bytesMax, 1, MAX_RESPONSE_BYTES);
    }

    // --- Log events ------------------------------------------------------------------------------

    /// Completes delayed fetches after an append. Followers may replicate records before the leader
    /// has flushed them.
    void onLogGrown(Role.Leader leader, long nowMs) {
        long logEnd = log.end().offset();
        completeFetches(leader, leader.fetches().take(fetch -> fetch.offset() < logEnd), nowMs);
    }

    void onFlushed(Role.Leader leader, long endOffset, long nowMs) {
        if (leader.state().flushed(endOffset)) {
            onHighWatermark(leader, nowMs);
        }
    }

    void onVotersRead(Role.Leader leader, RaftEvent.VotersRead e, long nowMs) {
        leader.voterChange().onWritten(e.offset());
        if (leader.state().votersChanged(e.voters(), nowMs)) {
            onHighWatermark(leader, nowMs);
        }
    }

    private void onHighWatermark(Role.Leader leader, long nowMs) {
        long highWatermark = leader.state().highWatermark();
        state.moveHighWatermark(highWatermark);
        leader.voterChange().onHighWatermark(highWatermark);
        completeFetches(leader, leader.fetches().takeAll(), nowMs);
    }

    private void completeFetches(
            Role.Leader leader, List<RaftEvent.FetchRequested> fetches, long nowMs) {
        long knownBefore = leader.state().highWatermark();
        for (RaftEvent.FetchRequested fetch : fetches) {
            effects.respond(fetch.replyTo(), fetch(fetch, leader.state(), nowMs));
        }
        if (leader.state().highWatermark() > knownBefore) {
            onHighWatermark(leader, nowMs);
        }
    }

    // --- Timers ----------------------------------------------------------------------------------

    void drive(Role.Leader leader, long nowMs) {
        completeFetches(leader, leader.fetches().takeExpired(nowMs), nowMs);
        if (nowMs >= leader.state().beginEpochAtMs()) {
            for (ReplicaState voter : leader.state().takeNonFetchingVoters(nowMs)) {
                var request = new Effect.Request.BeginEpoch(voter.key(), leader.epoch());
                requests.sendIfReady(voter.key().id(), voter.endpoints(), request, nowMs);
            }
        }
    }

    /// Returns the next time at which [#drive] has work to do, or at which the leader must resign.
    long nextTickMs(Role.Leader leader) {
        long atMs =
                Math.min(leader.state().checkQuorumDeadlineMs(), leader.state().beginEpochAtMs());
        atMs = Math.min(atMs, leader.voterChange().deadlineMs());
        return Math.min(atMs, leader.fetches().nextDeadlineMs());
    }
}
