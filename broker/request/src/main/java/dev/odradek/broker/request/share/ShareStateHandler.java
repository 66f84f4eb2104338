package dev.odradek.broker.request.share;

import dev.odradek.broker.coordinator.ShareCoordinator;
import dev.odradek.broker.dispatch.Reply;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.groups.sharestate.ShareStateApi;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;

/// Answers what other brokers ask about share partitions that are coordinated here.
///
/// @param <Q> the request
/// @param <R> the response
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
    public void handle(RequestContext context, Q request, Reply<R> reply) {
        coordinator.ask(api, request, reply::send);
    }
}
