package dev.odradek.groups.shard;

import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One API of a coordinator: how to route a request to its shard, and how the shard handles it.
///
/// @param <S> the shard type
/// @param <Q> the request type
/// @param <R> the response type
public final class CoordinatorOperation<S, Q extends Message, R extends Message> {
    /// Handles a request and completes `future` through `result`, either now or in a later
    /// operation.
    public interface Handler<S, Q, R> {
        void handle(
                S shard,
                ClientContext client,
                Q request,
                ResponseFuture<R> future,
                CoordinatorResult result);
    }

    /// Validation that needs no coordinator state.
    public interface Check<Q> {
        /// @return [ErrorCode#NONE] if the request may proceed to the shard
        ErrorCode check(Q request, int apiVersion);
    }

    /// Serves a request on any thread, bypassing the shard's queue.
    public interface FastPath<S, Q, R> {
        /// @return the response, or null if the shard must process the request
        @Nullable FastPathResponse<R> tryRespond(S shard, ClientContext client, Q request);
    }

    private final Function<Q, String> key;
    private final Handler<S, Q, R> handler;
    private Check<Q> check = (_, _) -> ErrorCode.NONE;
    private FastPath<S, Q, R> fastPath = (_, _, _) -> null;
    private BiPredicate<S, Q> createsKey = (_, _) -> false;
    private Api.ErrorReplyFactory<Q, R> errorResponse;
    private ErrorCode tooLargeError = ErrorCode.UNKNOWN_SERVER_ERROR;
    private @Nullable Function<Q, ReadKind> readKind;
    private @Nullable BiConsumer<S, Q> lookups;

    CoordinatorOperation(Api<Q, R> api, Function<Q, String> key, Handler<S, Q, R> handler) {
        this.key = key;
        this.handler = handler;
        this.errorResponse = api::errorReply;
    }

    /// Sets the validation that runs before the shard is looked up. Call only while building the
    /// table.
    public CoordinatorOperation<S, Q, R> checkedBy(Check<Q> newCheck) {
        check = newCheck;
        return this;
    }

    /// Declares that the handler only reads, so that it runs on the committed state. Call only
    /// while building the table.
    public CoordinatorOperation<S, Q, R> reading(ReadKind kind) {
        return reading(_ -> kind);
    }

    /// Like [#reading(ReadKind)], for an API whose kind depends on the request.
    public CoordinatorOperation<S, Q, R> reading(Function<Q, ReadKind> kind) {
        readKind = kind;
        return this;
    }

    /// Declares that the response depends only on the entries that `newLookups` accesses. A request
    /// that writes nothing then waits for earlier records only if those entries have uncommitted
    /// changes. Call only while building the table.
    public CoordinatorOperation<S, Q, R> dependingOnlyOn(BiConsumer<S, Q> newLookups) {
        lookups = newLookups;
        return this;
    }

    /// Sets a fast path for requests that change no state. Call only while building the table.
    public CoordinatorOperation<S, Q, R> withFastPath(FastPath<S, Q, R> newFastPath) {
        fastPath = newFastPath;
        return this;
    }

    /// Sets the test for [#createsKey]. Call only while building the table.
    public CoordinatorOperation<S, Q, R> creatingIf(BiPredicate<S, Q> newCreatesKey) {
        createsKey = newCreatesKey;
        return this;
    }

    /// Sets the error response factory, for an API whose clients expect something other than
    /// [Api#errorReply]. Call only while building the table.
    public CoordinatorOperation<S, Q, R> failingWith(Api.ErrorReplyFactory<Q, R> newErrorResponse) {
        errorResponse = newErrorResponse;
        return this;
    }

    /// Sets the error for a request whose records do not fit into a batch, for an API that has a
    /// specific one. Call only while building the table.
    public CoordinatorOperation<S, Q, R> ifTooLarge(ErrorCode newTooLargeError) {
        tooLargeError = newTooLargeError;
        return this;
    }

    /// Returns the key that routes the request to its shard: a group ID, a transactional ID or a
    /// share partition.
    public String key(Q request) {
        return key.apply(request);
    }

    /// Returns whether the request, if it is valid, adds a group or a transactional ID to the
    /// shard.
    public boolean createsKey(S shard, Q request) {
        return createsKey.test(shard, request);
    }

    /// See [Check#check].
    public ErrorCode check(Q request, int apiVersion) {
        return check.check(request, apiVersion);
    }

    /// See [FastPath#tryRespond].
    @Nullable FastPathResponse<R> tryFastPath(S shard, ClientContext client, Q request) {
        return fastPath.tryRespond(shard, client, request);
    }

    /// See [Handler#handle].
    public void handle(
            S shard,
            ClientContext client,
            Q request,
            ResponseFuture<R> future,
            CoordinatorResult result) {
        if (readKind != null) {
            result.read(
                    readKind.apply(request),
                    future,
                    () -> handler.handle(shard, client, request, future, result));
            return;
        }
        result.tooLargeError(tooLargeError);
        handler.handle(shard, client, request, future, result);
        if (lookups instanceof BiConsumer<S, Q> dependencies) {
            result.respondIfCommitted(() -> dependencies.accept(shard, request));
        }
    }

    /// Builds the response for a request that failed without a response from the shard.
    public R errorResponse(Q request, int apiVersion, ErrorCode error) {
        return errorResponse.reply(request, (short) apiVersion, error);
    }
}
