package dev.odradek.broker.request.group;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.LeaveGroupRequest;
import dev.odradek.wire.message.LeaveGroupResponse;
import java.util.List;

/// Handles LeaveGroup. Before version 3, a request names a single member.
public final class LeaveGroupHandler
        implements RequestHandler<LeaveGroupRequest, LeaveGroupResponse> {
    private static final int MANY_MEMBERS_SINCE = 3;

    private final CoordinatorRuntime<?> groups;

    public LeaveGroupHandler(CoordinatorRuntime<?> groups) {
        this.groups = groups;
    }

    @Override
    public Api<LeaveGroupRequest, LeaveGroupResponse> api() {
        return Apis.LEAVE_GROUP;
    }

    @Override
    public void handle(
            RequestContext context,
            LeaveGroupRequest request,
            Responder<LeaveGroupResponse> reply) {
        if (context.apiVersion() >= MANY_MEMBERS_SINCE) {
            groups.submit(Apis.LEAVE_GROUP, context, request, reply::send);
        } else {
            var member = new LeaveGroupRequest.MemberIdentity().memberId(request.memberId());
            groups.submit(
                    Apis.LEAVE_GROUP,
                    context,
                    request.members(List.of(member)),
                    response -> reply.send(single(response)));
        }
    }

    /// Converts to a single-member response, whose top-level error is the member's error.
    private static LeaveGroupResponse single(LeaveGroupResponse response) {
        short code =
                response.members().isEmpty()
                        ? response.errorCode()
                        : response.members().getFirst().errorCode();
        return new LeaveGroupResponse().errorCode(code);
    }
}
