package dev.odradek.broker.request.group;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupResponse;

/// Handles JoinGroup, with which a member joins its group or rejoins it for the next generation.
public final class JoinGroupHandler implements RequestHandler<JoinGroupRequest, JoinGroupResponse> {
    private static final int NULL_PROTOCOL_SINCE = 7;

    private final CoordinatorRuntime<?> groups;

    public JoinGroupHandler(CoordinatorRuntime<?> groups) {
        this.groups = groups;
    }

    @Override
    public Api<JoinGroupRequest, JoinGroupResponse> api() {
        return Apis.JOIN_GROUP;
    }

    @Override
    public void handle(
            RequestContext context, JoinGroupRequest request, Responder<JoinGroupResponse> reply) {
        groups.submit(
                Apis.JOIN_GROUP,
                context,
                request,
                response -> reply.send(adaptToVersion(response, context.apiVersion())));
    }

    /// Adapts an absent protocol name to the version: null from version 7 on, and empty before.
    private static JoinGroupResponse adaptToVersion(JoinGroupResponse response, int version) {
        String protocol = response.protocolName();
        if (version >= NULL_PROTOCOL_SINCE) {
            return protocol != null && protocol.isEmpty() ? response.protocolName(null) : response;
        }
        return protocol == null ? response.protocolName("") : response;
    }
}
