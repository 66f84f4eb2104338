package dev.odradek.broker.request.group;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ListGroupsResponse;
import java.util.List;

/// Handles ListGroups, which lists the groups that this node coordinates.
public final class ListGroupsHandler
        implements RequestHandler<ListGroupsRequest, ListGroupsResponse> {
    private final CoordinatorRuntime<?> groups;

    public ListGroupsHandler(CoordinatorRuntime<?> groups) {
        this.groups = groups;
    }

    @Override
    public Api<ListGroupsRequest, ListGroupsResponse> api() {
        return Apis.LIST_GROUPS;
    }

    @Override
    public void handle(
            RequestContext context,
            ListGroupsRequest request,
            Responder<ListGroupsResponse> reply) {
        groups.submitToAll(
                Apis.LIST_GROUPS,
                context,
                request,
                listed ->
                        reply.build(
                                listed.stream().mapToLong(part -> part.groups().size()).sum(),
                                () -> reply.send(merge(listed))));
    }

    /// Merges the responses of the coordinator shards, one per partition of the offsets topic. If
    /// any shard is loading, the whole request fails. A shard that has just moved to another broker
    /// is skipped, because that broker lists its groups.
    private static ListGroupsResponse merge(List<ListGroupsResponse> listed) {
        var response = new ListGroupsResponse();
        for (ListGroupsResponse part : listed) {
            if (part.errorCode() == ErrorCode.NONE.code()) {
                response.groups().addAll(part.groups());
            } else if (part.errorCode() != ErrorCode.NOT_COORDINATOR.code()) {
                return part;
            }
        }
        return response;
    }
}
