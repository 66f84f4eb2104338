package dev.odradek.broker.coordinator;

import dev.odradek.broker.dispatch.Reply;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.function.BooleanSupplier;

/// Handles a request by passing it unchanged to a coordinator shard.
///
/// @param <Q> the request type
/// @param <R> the response type
public final class CoordinatorHandler<Q extends Message, R extends Message>
        implements RequestHandler<Q, R> {
    private final Api<Q, R> api;
    private final CoordinatorRuntime<?> coordinator;
    private final BooleanSupplier isServed;

    public CoordinatorHandler(Api<Q, R> api, CoordinatorRuntime<?> coordinator) {
        this(api, coordinator, () -> true);
    }

    /// @param isServed whether the feature behind the API is currently enabled in the cluster
    public CoordinatorHandler(
            Api<Q, R> api, CoordinatorRuntime<?> coordinator, BooleanSupplier isServed) {
        this.api = api;
        this.coordinator = coordinator;
        this.isServed = isServed;
    }

    @Override
    public Api<Q, R> api() {
        return api;
    }

    @Override
    public void handle(RequestContext context, Q request, Reply<R> reply) {
        if (isServed.getAsBoolean()) {
            coordinator.ask(api, context, request, reply::send);
        } else {
            reply.send(
                    api.errorReply(request, context.apiVersion(), ErrorCode.UNSUPPORTED_VERSION));
        }
    }
}
