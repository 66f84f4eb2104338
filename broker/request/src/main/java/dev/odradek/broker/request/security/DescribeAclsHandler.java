package dev.odradek.broker.request.security;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.controller.security.AclControl;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeAclsRequest;
import dev.odradek.wire.message.DescribeAclsResponse;
import java.util.Set;
import java.util.function.Supplier;

/// Handles DescribeAcls, which returns the ACLs that match a filter.
public final class DescribeAclsHandler
        implements RequestHandler<DescribeAclsRequest, DescribeAclsResponse> {
    private final Source source;

    /// The source of the ACLs.
    public interface Source {
        /// @param role the role of the listener that received the request
        void describe(
                ListenerRole role,
                DescribeAclsRequest request,
                Responder<DescribeAclsResponse> reply);
    }

    public DescribeAclsHandler(Source source) {
        this.source = source;
    }

    /// Creates a handler for the ACLs in the cluster metadata.
    public DescribeAclsHandler(Supplier<ClusterImage> image) {
        this((_, request, reply) -> {
            ClusterImage now = image.get();
            reply.build(
                    AclControl.cost(now, request),
                    () -> reply.send(AclControl.describe(now, request)));
        });
    }

    @Override
    public Api<DescribeAclsRequest, DescribeAclsResponse> api() {
        return Apis.DESCRIBE_ACLS;
    }

    @Override
    public Set<ListenerRole> listeners() {
        return Set.of(ListenerRole.BROKER, ListenerRole.CONTROLLER);
    }

    @Override
    public void handle(
            RequestContext context,
            DescribeAclsRequest request,
            Responder<DescribeAclsResponse> reply) {
        source.describe(context.role(), request, reply);
    }
}
