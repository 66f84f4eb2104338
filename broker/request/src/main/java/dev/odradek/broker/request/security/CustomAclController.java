package dev.odradek.broker.request.security;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.broker.security.acl.AuthorizerPlugin;
import dev.odradek.broker.security.acl.Client;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateAclsResponse;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DeleteAclsResponse;
import java.util.function.Consumer;

/// Routes ACL changes to the custom authorizer, which may store them anywhere, and all other
/// requests to the controller in this process.
public record CustomAclController(
        ControllerChannel controller, AuthorizerPlugin authorizer, Authorization authorization)
        implements ControllerChannel, AuthorizerPlugin.AclMutator {
    private static final int ACLS_VERSION = 3;

    @Override
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply) {
        controller.send(api, context, request, reply);
    }

    @Override
    @SuppressWarnings("unchecked") // each API has exactly one response type
    public <Q extends Message, R extends Message> void forward(
            Api<Q, R> api, RequestContext origin, Q request, Consumer<R> reply) {
        var client = Client.of(origin, api.key());
        switch ((Message) request) {
            case CreateAclsRequest create ->
                    authorization.run(
                            origin.role(),
                            () ->
                                    authorizer.create(
                                            client, create, (Consumer<CreateAclsResponse>) reply));
            case DeleteAclsRequest delete ->
                    authorization.run(
                            origin.role(),
                            () ->
                                    authorizer.delete(
                                            client, delete, (Consumer<DeleteAclsResponse>) reply));
            default -> controller.forward(api, origin, request, reply);
        }
    }

    @Override
    public void create(CreateAclsRequest request, Consumer<CreateAclsResponse> reply) {
        controller.send(Apis.CREATE_ACLS, ControllerContext.local(ACLS_VERSION), request, reply);
    }

    @Override
    public void delete(DeleteAclsRequest request, Consumer<DeleteAclsResponse> reply) {
        controller.send(Apis.DELETE_ACLS, ControllerContext.local(ACLS_VERSION), request, reply);
    }
}
