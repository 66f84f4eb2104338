package dev.odradek.broker.security.acl;

import dev.odradek.wire.codec.Message;
import org.jspecify.annotations.Nullable;

/// The outcome of authorizing a request.
///
/// @param <R> the response
public interface AuthorizationResult<R extends Message> {
    /// The error response if the whole request is rejected; null if the handler is to be called.
    @Nullable R errorResponse();

    /// Whether the handler's response can be sent as it is, without [#complete].
    boolean isComplete();

    /// Adds the errors of rejected resources to the handler's response, and removes what the client
    /// may not see. May query the authorizer.
    R complete(R response);
}
