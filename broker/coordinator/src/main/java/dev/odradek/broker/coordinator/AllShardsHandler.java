package dev.odradek.broker.coordinator;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Handles a request without a key by merging the responses of all local coordinator shards. Each
/// request holds a whole list in memory, so it is queued as a large response.
///
/// If any shard is loading, the whole request fails. A shard that has just moved to another broker
/// is skipped, because that broker lists its entries.
///
/// @param <Q> the request type
/// @param <R> the response type
public abstract class AllShardsHandler<Q extends Message, R extends Message>
        implements RequestHandler<Q, R> {
    private final Api<Q, R> api;
    private final CoordinatorRuntime<?> coordinator;

    protected AllShardsHandler(Api<Q, R> api, CoordinatorRuntime<?> coordinator) {
        this.api = api;
        this.coordinator = coordinator;
    }

    protected abstract short errorCode(R part);

    /// Returns the number of entries in the response of one shard.
    protected abstract int entries(R part);

    /// Merges the successful responses, of which there may be none.
    protected abstract R merge(List<R> parts);

    /// Applies the filters that the shards leave to the handler, by default none.
    ///
    /// @param parts the responses of the shards, which may be modified
    /// @param onFiltered called once, on any thread
    protected void filter(Q request, List<R> parts, Consumer<List<R>> onFiltered) {
        onFiltered.accept(parts);
    }

    @Override
    public final Api<Q, R> api() {
        return api;
    }

    @Override
    public final void handle(RequestContext context, Q request, Responder<R> reply) {
        Consumer<List<R>> onParts = parts -> filter(request, parts, kept -> respond(kept, reply));
        reply.collect(
                coordinator.partitions(),
                _ -> coordinator.submitToAll(api, context, request, onParts));
    }

    private void respond(List<R> parts, Responder<R> reply) {
        reply.build(
                parts.stream().mapToLong(this::entries).sum(),
                () -> reply.send(mergeOrFail(parts)));
    }

    private R mergeOrFail(List<R> parts) {
        var successful = new ArrayList<R>();
        for (R part : parts) {
            if (errorCode(part) == ErrorCode.NONE.code()) {
                successful.add(part);
            } else if (errorCode(part) != ErrorCode.NOT_COORDINATOR.code()) {
                return part;
            }
        }
        return merge(successful);
    }
}
