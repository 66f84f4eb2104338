package dev.odradek.broker.forward;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.DescribeQuorumResponse;

/// Detects responses from a node that is not the active controller, whose requests must be retried
/// on another node.
final class NotControllerErrors {
    private NotControllerErrors() {}

    static boolean isPresentIn(Message response) {
        // The metadata quorum uses the same error as any partition that is not the leader.
        return response.hasErrorCode(ErrorCode.NOT_CONTROLLER.code())
                || (response instanceof DescribeQuorumResponse
                        && response.hasErrorCode(ErrorCode.NOT_LEADER_OR_FOLLOWER.code()));
    }
}
