package dev.odradek.broker.forward;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import java.util.Set;

/// Handles a request by forwarding it to the active controller.
///
/// @param <Q> the request
/// @param <R> the response
public final class ForwardedHandler<Q extends Message, R extends Message>
        implements RequestHandler<Q, R> {
    private final Api<Q, R> api;
    private final Set<ListenerRole> listeners;
    private final ControllerChannel controller;

    public ForwardedHandler(
            Api<Q, R> api, Set<ListenerRole> listeners, ControllerChannel controller) {
        this.api = api;
        this.listeners = Set.copyOf(listeners);
        this.controller = controller;
    }

    @Override
    public Api<Q, R> api() {
        return api;
    }

    @Override
    public Set<ListenerRole> listeners() {
        return listeners;
    }

    /// Brokers forward only the APIs that clients can send to them.
    @Override
    public boolean isForwardable() {
        return listeners.contains(ListenerRole.BROKER);
    }

    @Override
    public void handle(RequestContext context, Q request, Responder<R> responder) {
        controller.forward(api, context, request, responder::send);
    }

    /// Returns the origin of a request as the controller sees it. A request counts as forwarded if
    /// it arrived on a broker listener or in an envelope.
    public static ControllerContext controllerContext(RequestContext context) {
        return new ControllerContext(
                context.apiVersion(),
                context.principal(),
                context.clientId(),
                context.role() == ListenerRole.BROKER || context.connection().isForwarded(),
                false);
    }
}
