package dev.odradek.broker.request.legacy;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;

/// Rejects version 0 of OffsetCommit and OffsetFetch, which keep offsets in ZooKeeper.
record ZooKeeperOffsetsAdapter<Q extends Message, R extends Message>(RequestHandler<Q, R> delegate)
        implements Adapter<Q, R> {
    @Override
    public void handle(RequestContext context, Q request, Responder<R> responder) {
        if (context.apiVersion() == 0) {
            responder.send(
                    api().errorReply(request, context.apiVersion(), ErrorCode.UNSUPPORTED_VERSION));
        } else {
            handleAsCurrent(context, request, responder);
        }
    }
}
