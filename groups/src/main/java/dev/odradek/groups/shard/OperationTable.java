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
    public interface ImmediateDecision<S, Q, R> {
        R decide(S shard, ClientContext client, Q request, CoordinatorResult result);
    }

    private final Map<ApiKey, Operation<S, ?, ?>> byKey = new EnumMap<>(ApiKey.class);

    /// Registers an API whose handler returns the response.
    ///
    /// @param key see [Operation#key]
    public <Q extends Message, R extends Message> Operation<S, Q, R> on(
            Api<Q, R> api, Function<Q, String> key, ImmediateDecision<S, Q, R> decision) {
        return onDeferred(
                api,
                key,
                (shard, client, request, future, result) ->
                        result.complete(future, decision.decide(shard, client, request, result)));
    }

    /// Registers an API that is sent to every shard, each of which responds for its own state.
    public <Q extends Message, R extends Message> Operation<S, Q, R> onEveryShard(
            Api<Q, R> api, ImmediateDecision<S, Q, R> decision) {
        return on(
                api,
                _ -> {
                    throw new IllegalStateException(api + " has no routing key because it is sent to every shard");
                },
                decision);
    }

    /// Registers an API whose responses may wait for other requests or for timers.
    ///
    /// @param key see [Operation#key]
    public <Q extends Message, R extends Message> Operation<S, Q, R> onDeferred(
            Api<Q, R> api, Function<Q, String> key, Operation.Decision<S, Q, R> decision) {
        var operation = new Operation<>(api, key, decision);
        byKey.put(api.key(), operation);
        return operation;
    }

    /// @throws IllegalArgumentException if no operation is registered for `api`
    @SuppressWarnings("unchecked") // onDeferred() ensures that the types match
    public <Q extends Message, R extends Message> Operation<S, Q, R> of(Api<Q, R> api) {
        Operation<S, ?, ?> operation = byKey.get(api.key());
        if (operation == null) {
            throw new IllegalArgumentException("no coordinator operation is registered for " + api);
        }
        return (Operation<S, Q, R>) operation;
    }
}
