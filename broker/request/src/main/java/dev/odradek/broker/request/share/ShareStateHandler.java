package dev.odradek.broker.request.share;

import dev.odradek.broker.coordinator.ShareCoordinator;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.groups.sharestate.ShareStateApi;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;

/// Handles the share state requests of other brokers for the share partitions that this broker
/// coordinates.
///
/// @param <Q> the request type
/// @param <R> the response type
public final class ShareStateHandler<Q extends Message, R extends Message>
        implements RequestHandler<Q, R> {
    private final ShareStateApi<Q, R, ?, ?> api;
    private final ShareCoordinator coordinator;

    public ShareStateHandler(ShareStateApi<Q, R, ?, ?> api, ShareCoordinator coordinator) {
        this.api = api;
        this.coordinator = coordinator;
    }

    @Override
    public Api<Q, R> api() {
        return api.api();
    }

    @Override
    public void handle(RequestContext context, Q request, Responder<R> reply) {
        coordinator.submit(api, request, reply::send);
    }
}
