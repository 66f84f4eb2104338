package dev.odradek.broker.coordinator;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.liveness.LeaderDoubt;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorOperation;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A request in flight through a shard. Only the first response is delivered, because an operation
/// that fails partway may already have responded.
final class CoordinatorRequest<S, Q extends Message, R extends Message>
        implements ResponseFuture<R> {
    private final CoordinatorOperation<S, Q, R> operation;
    private final CoordinatorBudget budget;
    private final ClientContext client;
    private final Q request;
    private final Consumer<R> onResponse;
    private final AtomicBoolean responded = new AtomicBoolean();
    private @Nullable Set<ResponseFuture<?>> pendingRequests;

    CoordinatorRequest(
            CoordinatorOperation<S, Q, R> operation,
            CoordinatorBudget budget,
            ClientContext client,
            Q request,
            Consumer<R> onResponse) {
        this.operation = operation;
        this.budget = budget;
        this.client = client;
        this.request = request;
        this.onResponse = onResponse;
    }

    /// Adds this request to `requests` until it has a response. Called before the request is handed
    /// to a shard.
    void trackIn(Set<ResponseFuture<?>> requests) {
        pendingRequests = requests;
        requests.add(this);
    }

    /// Closes the client's connection, because the shard's partition is in doubt.
    ///
    /// @return false if the request comes from this node
    boolean disconnect() {
        return client instanceof RequestClient(var context)
                && context.connection().disconnect(LeaderDoubt.REASON);
    }

    private boolean claimResponse() {
        if (pendingRequests != null) {
            pendingRequests.remove(this);
        }
        return !responded.getAndSet(true);
    }

    void handle(S shard, CoordinatorResult result) {
        if (budget.isHalfUsed()
                && client instanceof RequestClient(RequestContext context)
                && operation.createsKey(shard, request)
                && !budget.admits(context, operation.key(request))) {
            fail(CoordinatorBudget.REJECTION);
        } else {
            operation.handle(shard, client, request, this, result);
        }
    }

    @Override
    public void complete(R response) {
        if (claimResponse()) {
            onResponse.accept(response);
        }
    }

    @Override
    public void fail(ErrorCode error) {
        if (claimResponse()) {
            onResponse.accept(operation.errorResponse(request, client.apiVersion(), error));
        }
    }
}
