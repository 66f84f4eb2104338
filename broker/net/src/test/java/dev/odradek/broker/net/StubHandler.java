package dev.odradek.broker.net;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import java.util.Set;

/// A handler whose behavior the test supplies.
public record StubHandler<Q extends Message, R extends Message>(
        Api<Q, R> api, Set<ListenerRole> listeners, Action<Q, R> action)
        implements RequestHandler<Q, R> {
    /// Handles a request.
    public interface Action<Q extends Message, R extends Message> {
        void run(RequestContext context, Q request, Responder<R> reply);
    }

    public StubHandler(Api<Q, R> api, Action<Q, R> action) {
        this(api, Set.of(ListenerRole.BROKER), action);
    }

    @Override
    public void handle(RequestContext context, Q request, Responder<R> reply) {
        action.run(context, request, reply);
    }
}
