package dev.odradek.broker.forward;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.DescribeQuorumResponse;

/// Tells whether whoever gave a response was not the active controller, so that another one has to
/// be asked.
final class NotController {
    private NotController() {}

    static boolean isSaidBy(Message response) {
        // The metadata quorum speaks of its leader as of that of any partition.
        return response.hasErrorCode(ErrorCode.NOT_CONTROLLER.code())
                || (response instanceof DescribeQuorumResponse
                        && response.hasErrorCode(ErrorCode.NOT_LEADER_OR_FOLLOWER.code()));
    }
}
