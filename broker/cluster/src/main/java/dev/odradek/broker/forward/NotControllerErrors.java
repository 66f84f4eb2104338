package dev.odradek.broker.forward;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.DescribeQuorumResponse;

/// Detects responses from a node that is not the active controller. After such a response, the
/// request must be retried on another node.
final class NotControllerErrors {
    private NotControllerErrors() {}

    static boolean isPresentIn(Message response) {
        // A node that is not the quorum leader rejects DescribeQuorum with NOT_LEADER_OR_FOLLOWER,
        // like any other partition replica.
        return response.hasErrorCode(ErrorCode.NOT_CONTROLLER.code())
                || (response instanceof DescribeQuorumResponse
                        && response.hasErrorCode(ErrorCode.NOT_LEADER_OR_FOLLOWER.code()));
    }
}
