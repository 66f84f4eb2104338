package dev.odradek.broker.request.group;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteGroupsResponse;
import java.util.LinkedHashSet;

/// Handles DeleteGroups, which deletes empty groups and their committed offsets.
public final class DeleteGroupsHandler
        implements RequestHandler<DeleteGroupsRequest, DeleteGroupsResponse> {
    private final CoordinatorRuntime<?> groups;

    public DeleteGroupsHandler(CoordinatorRuntime<?> groups) {
        this.groups = groups;
    }

    @Override
    public Api<DeleteGroupsRequest, DeleteGroupsResponse> api() {
        return Apis.DELETE_GROUPS;
    }

    @Override
    public void handle(
            RequestContext context,
            DeleteGroupsRequest request,
            Responder<DeleteGroupsResponse> reply) {
        var parts =
                groups.byShard(new LinkedHashSet<>(request.groupsNames())).stream()
                        .map(ids -> new DeleteGroupsRequest().groupsNames(ids))
                        .toList();
        groups.submitEach(
                Apis.DELETE_GROUPS,
                context,
                parts,
                deleted -> {
                    var response = new DeleteGroupsResponse();
                    deleted.forEach(part -> response.results().addAll(part.results()));
                    reply.send(response);
                });
    }
}
