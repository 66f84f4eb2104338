package dev.odradek.broker.request.group;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.request.AuthorizedOperations;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.DescribeGroupsResponse;

/// Handles DescribeGroups, which describes classic groups and their members.
public final class DescribeGroupsHandler
        implements RequestHandler<DescribeGroupsRequest, DescribeGroupsResponse> {
    private final CoordinatorRuntime<?> groups;

    public DescribeGroupsHandler(CoordinatorRuntime<?> groups) {
        this.groups = groups;
    }

    @Override
    public Api<DescribeGroupsRequest, DescribeGroupsResponse> api() {
        return Apis.DESCRIBE_GROUPS;
    }

    @Override
    public void handle(
            RequestContext context,
            DescribeGroupsRequest request,
            Responder<DescribeGroupsResponse> reply) {
        reply.collect(request.groups(), ids -> describe(context, request.groups(ids), reply));
    }

    private void describe(
            RequestContext context,
            DescribeGroupsRequest request,
            Responder<DescribeGroupsResponse> reply) {
        var parts =
                groups.byShard(request.groups()).stream()
                        .map(ids -> new DescribeGroupsRequest().groups(ids))
                        .toList();
        groups.submitEach(
                Apis.DESCRIBE_GROUPS,
                context,
                parts,
                described -> {
                    var response = new DescribeGroupsResponse();
                    described.forEach(part -> response.groups().addAll(part.groups()));
                    if (request.includeAuthorizedOperations()) {
                        response.groups().stream()
                                .filter(group -> group.errorCode() == ErrorCode.NONE.code())
                                .forEach(group ->
                                        group.authorizedOperations(AuthorizedOperations.GROUP));
                    }
                    reply.send(response);
                });
    }
}
