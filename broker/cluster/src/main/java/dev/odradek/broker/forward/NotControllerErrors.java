package dev.odradek.broker.forward;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AddRaftVoterResponse;
import dev.odradek.wire.message.DescribeQuorumResponse;
import dev.odradek.wire.message.RemoveRaftVoterResponse;

/// Detects responses from a node that is not the active controller. After such a response, the
/// request must be retried on another node.
final class NotControllerErrors {
    private NotControllerErrors() {}

    static boolean isPresentIn(Message response) {
        // A node that is not the quorum leader rejects the quorum's requests with
        // NOT_LEADER_OR_FOLLOWER, like any other partition replica.
        boolean isFromQuorum =
                response instanceof DescribeQuorumResponse
                        || response instanceof AddRaftVoterResponse
                        || response instanceof RemoveRaftVoterResponse;
        return response.hasErrorCode(ErrorCode.NOT_CONTROLLER.code())
                || (isFromQuorum && response.hasErrorCode(ErrorCode.NOT_LEADER_OR_FOLLOWER.code()));
    }
}
