package dev.odradek.broker.request.legacy;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.codec.Message;

/// Serves legacy versions that differ from the lowest current one only in the fields that they
/// lack.
record PlainAdapter<Q extends Message, R extends Message>(RequestHandler<Q, R> delegate)
        implements Adapter<Q, R> {
    @Override
    public void handle(RequestContext context, Q request, Responder<R> responder) {
        handleAsCurrent(context, request, responder);
    }
}
