package dev.odradek.groups.shard;

import dev.odradek.wire.ErrorCode;

/// Receives the response to a request. Exactly one of the two methods is called, exactly once.
public interface ResponseFuture<R> {
    /// Discards the response, for operations that no client requested.
    ResponseFuture<Object> IGNORED =
            new ResponseFuture<>() {
                @Override
                public void complete(Object response) {}

                @Override
                public void fail(ErrorCode error) {}
            };

    /// Delivers the shard's response.
    void complete(R response);

    /// Fails the request because the shard could not process it or its records could not be made
    /// durable. The client receives `error` in the API's error response.
    void fail(ErrorCode error);
}
