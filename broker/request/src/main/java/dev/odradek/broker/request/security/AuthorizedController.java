package dev.odradek.broker.request.security;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.broker.security.acl.AuthorizationResult;
import dev.odradek.broker.security.acl.Authorizer;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import io.netty.buffer.Unpooled;
import java.util.function.Consumer;

/// Authorizes the requests of this broker's clients before they reach the controller in this
/// process. Requests forwarded to another node are authorized there. This node's own requests
/// bypass authorization.
public record AuthorizedController(ControllerChannel controller, Authorization authorization)
        implements ControllerChannel {
    @Override
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply) {
        controller.send(api, context, request, reply);
    }

    @Override
    public <Q extends Message, R extends Message> void forward(
            Api<Q, R> api, RequestContext origin, Q request, Consumer<R> reply) {
        if (origin.role() == ListenerRole.CONTROLLER) {
            // The controller listener has already authorized the request.
            controller.forward(api, origin, request, reply);
        } else {
            authorization.run(origin.role(), () -> checked(api, origin, request, reply));
        }
    }

    private <Q extends Message, R extends Message> void checked(
            Api<Q, R> api, RequestContext origin, Q request, Consumer<R> reply) {
        // Authorization may filter the request, so work on a copy: the original may still have to
        // be forwarded to another controller.
        Q filtered = copy(api, request, origin.apiVersion());
        AuthorizationResult<R> checked =
                authorization.check(ListenerRole.CONTROLLER, api, origin, filtered);
        R rejection = checked.errorResponse();
        if (rejection == null) {
            controller.forward(
                    api,
                    origin,
                    filtered,
                    response ->
                            authorization.run(
                                    origin.role(),
                                    () ->
                                            reply.accept(
                                                    complete(
                                                            api, filtered, checked, response,
                                                            origin))));
        } else {
            reply.accept(rejection);
        }
    }

    private static <Q extends Message, R extends Message> R complete(
            Api<Q, R> api,
            Q filtered,
            AuthorizationResult<R> checked,
            R response,
            RequestContext origin) {
        try {
            return checked.complete(response);
        } catch (Authorizer.AuthorizerFailedException _) {
            return api.errorReply(filtered, origin.apiVersion(), ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }

    private static <Q extends Message> Q copy(Api<Q, ?> api, Q request, short version) {
        var writer = new MessageWriter(Unpooled.buffer());
        request.write(writer, version);
        return api.readRequest(new MessageReader(writer.buffer()), version);
    }
}
