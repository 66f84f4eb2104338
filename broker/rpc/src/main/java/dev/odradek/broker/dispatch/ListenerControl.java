package dev.odradek.broker.dispatch;

/// Controls whether the bound listeners of a node accept connections.
///
/// ```
/// bound               -> clients wait in the backlog
/// rejectConnections() -> clients are disconnected and try other nodes
/// serve()             -> connections are accepted
/// suspend()           -> connections are closed until the next serve()
/// ```
///
/// May be called on any thread.
public interface ListenerControl {
    /// Returns the port that the named listener is bound to.
    int port(String listener);

    /// Starts accepting connections on the listeners with this role.
    void serve(ListenerRole role);

    /// Starts accepting connections on the named listener.
    void serve(String listener);

    /// Closes the connections waiting for [#serve], and closes new connections until [#serve] is
    /// called. Does nothing once the listeners are serving.
    void rejectConnections(ListenerRole role);

    /// Closes the connections of the listeners with this role, and new ones until the next
    /// [#serve].
    void suspend(ListenerRole role);

    /// The number of open connections from clients and other nodes.
    int connectionCount();
}
