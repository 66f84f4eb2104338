package dev.odradek.broker.coordinator;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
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
    private final BooleanSupplier isEnabled;

    public CoordinatorHandler(Api<Q, R> api, CoordinatorRuntime<?> coordinator) {
        this(api, coordinator, () -> true);
    }

    /// @param isEnabled whether the feature behind the API is currently enabled in the cluster
    public CoordinatorHandler(
            Api<Q, R> api, CoordinatorRuntime<?> coordinator, BooleanSupplier isEnabled) {
        this.api = api;
        this.coordinator = coordinator;
        this.isEnabled = isEnabled;
    }

    @Override
    public Api<Q, R> api() {
        return api;
    }

    @Override
    public void handle(RequestContext context, Q request, Responder<R> reply) {
        if (isEnabled.getAsBoolean()) {
            coordinator.submit(api, context, request, reply::send);
        } else {
            reply.send(
                    api.errorReply(request, context.apiVersion(), ErrorCode.UNSUPPORTED_VERSION));
        }
    }
}
