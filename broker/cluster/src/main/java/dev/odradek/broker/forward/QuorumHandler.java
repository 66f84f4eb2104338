package dev.odradek.broker.forward;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.raft.driver.QuorumRequests;
import dev.odradek.raft.driver.RequestOrigin;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import java.util.Set;

/// Handles one API of the metadata quorum.
record QuorumHandler<Q extends Message, R extends Message>(
        QuorumApi<Q, R> row, QuorumRequests quorum) implements RequestHandler<Q, R> {
    @Override
    public Api<Q, R> api() {
        return row.api();
    }

    @Override
    public Set<ListenerRole> listeners() {
        return Set.of(ListenerRole.CONTROLLER);
    }

    @Override
    public boolean isForwardable() {
        return row.isForClients();
    }

    @Override
    public void handle(RequestContext context, Q request, Responder<R> responder) {
        var origin = new RequestOrigin(context.apiVersion(), context.listener());
        row.call().invoke(quorum, request, origin, responder::send);
    }
}
