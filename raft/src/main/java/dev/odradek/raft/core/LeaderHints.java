package dev.odradek.raft.core;

import dev.odradek.wire.ErrorCode;
import java.util.List;

/// Applies the epoch and leader information in other replicas' requests and responses to this
/// replica's role. Source: Kafka class KafkaRaftClient (maybeHandleCommonResponse, maybeTransition,
/// hasConsistentLeader).
final class LeaderHints {
    private final int localId;
    private final QuorumState state;

    LeaderHints(int localId, QuorumState state) {
        this.localId = localId;
        this.state = state;
    }

    /// Handles the parts that all responses share: a newer epoch, a leader, or an error code.
    ///
    /// @return whether the response is fully handled
    boolean handleCommonResponse(ErrorCode error, RaftEvent.LeaderHint hint, long nowMs) {
        if (hint.epoch() < state.epoch()
                || error == ErrorCode.UNKNOWN_LEADER_EPOCH
                || !isConsistent(hint.epoch(), hint.leaderId())) {
            return true;
        }
        if (hint.epoch() > state.epoch()
                || error == ErrorCode.FENCED_LEADER_EPOCH
                || error == ErrorCode.NOT_LEADER_OR_FOLLOWER) {
            follow(hint, nowMs);
            return true;
        }
        List<QuorumEndpoint> endpoints = endpointsOf(hint);
        if (hint.leaderId() != ElectionState.NO_LEADER
                && (state.leaderId() == ElectionState.NO_LEADER
                        || state.role() instanceof Role.Unattached)
                && !endpoints.isEmpty()) {
            state.becomeFollower(hint.epoch(), hint.leaderId(), endpoints, nowMs);
        }
        return error != ErrorCode.NONE;
    }

    /// Whether a claimed leader is consistent with the local state. Two leaders in one epoch would
    /// violate safety, so such a claim is ignored.
    boolean isConsistent(int epoch, int leaderId) {
        if (leaderId == localId) {
            return epoch < state.epoch()
                    || state.isLeader()
                    || (state.role() instanceof Role.Resigned && epoch == state.epoch());
        }
        return epoch != state.epoch()
                || leaderId == ElectionState.NO_LEADER
                || state.leaderId() == ElectionState.NO_LEADER
                || leaderId == state.leaderId();
    }

    /// Moves to a newer epoch, or follows the leader of the current epoch if none was known.
    void follow(RaftEvent.LeaderHint hint, long nowMs) {
        if (hint.leaderId() == localId) {
            return;
        }
        List<QuorumEndpoint> endpoints = endpointsOf(hint);
        boolean known = hint.leaderId() != ElectionState.NO_LEADER && !endpoints.isEmpty();
        if (hint.epoch() > state.epoch()) {
            if (known) {
                state.becomeFollower(hint.epoch(), hint.leaderId(), endpoints, nowMs);
            } else {
                state.becomeUnattached(hint.epoch(), hint.leaderId(), nowMs);
            }
        } else if (hint.epoch() == state.epoch()
                && known
                && (state.leaderId() == ElectionState.NO_LEADER
                        || endpoints.size() > state.role().leaderEndpoints().size())) {
            state.becomeFollower(hint.epoch(), hint.leaderId(), endpoints, nowMs);
        }
    }

    private List<QuorumEndpoint> endpointsOf(RaftEvent.LeaderHint hint) {
        return hint.endpoints().isEmpty()
                ? state.voters().endpoints(hint.leaderId())
                : hint.endpoints();
    }
}
