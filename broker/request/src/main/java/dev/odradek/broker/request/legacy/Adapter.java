package dev.odradek.broker.request.legacy;

import dev.odradek.broker.dispatch.DelegatingHandler;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.codec.Message;

/// Serves the legacy versions of an API through the handler of its current versions, which also
/// authorizes the request.
///
/// @param <Q> the request
/// @param <R> the response
interface Adapter<Q extends Message, R extends Message> extends DelegatingHandler<Q, R> {
    /// Handles the request in the lowest version that Kafka 4 supports, so that it may also be
    /// forwarded to a Kafka 4 controller.
    default void handleAsCurrent(RequestContext context, Q request, Responder<R> responder) {
        delegate().handle(context.inVersion(api().lowestVersion()), request, responder);
    }
}
