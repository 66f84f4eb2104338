package dev.odradek.groups.shard;

import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;

/// The operations that one coordinator type supports.
///
/// @param <S> the shard type
public final class OperationTable<S> {
    /// Handles a request and returns its response directly.
    public interface ImmediateHandler<S, Q, R> {
        R handle(S shard, ClientContext client, Q request, CoordinatorResult result);
    }

    private final Map<ApiKey, CoordinatorOperation<S, ?, ?>> byKey = new EnumMap<>(ApiKey.class);

    /// Registers an API whose handler returns the response.
    ///
    /// @param key see [CoordinatorOperation#key]
    public <Q extends Message, R extends Message> CoordinatorOperation<S, Q, R> on(
            Api<Q, R> api, Function<Q, String> key, ImmediateHandler<S, Q, R> handler) {
        return onDeferred(
                api,
                key,
                (shard, client, request, future, result) ->
                        result.complete(future, handler.handle(shard, client, request, result)));
    }

    /// Registers an API that is sent to every shard, each of which responds for its own state.
    public <Q extends Message, R extends Message> CoordinatorOperation<S, Q, R> onEveryShard(
            Api<Q, R> api, ImmediateHandler<S, Q, R> handler) {
        return on(
                api,
                _ -> {
                    throw new IllegalStateException(
                            api + " has no routing key because it is sent to every shard");
                },
                handler);
    }

    /// Registers an API whose responses may wait for other requests or for timers.
    ///
    /// @param key see [CoordinatorOperation#key]
    public <Q extends Message, R extends Message> CoordinatorOperation<S, Q, R> onDeferred(
            Api<Q, R> api, Function<Q, String> key, CoordinatorOperation.Handler<S, Q, R> handler) {
        var operation = new CoordinatorOperation<>(api, key, handler);
        byKey.put(api.key(), operation);
        return operation;
    }

    /// @throws IllegalArgumentException if no operation is registered for `api`
    @SuppressWarnings("unchecked") // onDeferred() ensures that the types match
    public <Q extends Message, R extends Message> CoordinatorOperation<S, Q, R> of(Api<Q, R> api) {
        CoordinatorOperation<S, ?, ?> operation = byKey.get(api.key());
        if (operation == null) {
            throw new IllegalArgumentException("no coordinator operation is registered for " + api);
        }
        return (CoordinatorOperation<S, Q, R>) operation;
    }
}
