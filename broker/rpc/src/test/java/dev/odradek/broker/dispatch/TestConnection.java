package dev.odradek.broker.dispatch;

import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Message;
import java.net.InetAddress;

/// A connection on a simulated event loop, for passing requests to handlers.
public final class TestConnection {
    private final SimTasks tasks;
    private final String clientId;
    private final ConnectionState state;

    public TestConnection(SimTasks tasks, ListenerRole role) {
        this(tasks, role, "test", "client");
    }

    public TestConnection(SimTasks tasks, ListenerRole role, String id, String clientId) {
        this.clientId = clientId;
        this.tasks = tasks;
        this.state =
                new ConnectionState(
                        id,
                        role == ListenerRole.BROKER ? "PLAINTEXT" : "CONTROLLER",
                        role,
                        InetAddress.getLoopbackAddress(),
                        tasks.queue("loop", 10));
    }

    public ConnectionState state() {
        return state;
    }

    /// Passes a request to a handler on the connection's event loop, and runs the tasks that are
    /// due.
    public <Q extends Message, R extends Message> CapturingResponder<R> start(
            RequestHandler<Q, R> handler, int version, Q request) {
        var responder = new CapturingResponder<R>();
        var context = new RequestContext((short) version, 1, clientId, 0, state);
        state.loop().execute(() -> handler.handle(context, request, responder));
        tasks.runDue();
        return responder;
    }

    /// Like [#start], but returns the response of a request that completes immediately.
    public <Q extends Message, R extends Message> R call(
            RequestHandler<Q, R> handler, int version, Q request) {
        return start(handler, version, request).get();
    }
}
