package dev.odradek.broker.dispatch;

/// Opens and closes the bound listeners of a node to connections.
///
/// ```
/// bound      -> clients wait in the backlog
/// turnAway() -> they are disconnected, and try other nodes
/// serve()    -> connections are accepted
/// suspend()  -> connections are closed until the next serve()
/// ```
///
/// Threads: any.
public interface ListenerControl {
    /// The port that the listener of this name is bound to.
    int port(String listener);

    /// Accepts the connections of the listeners with this role.
    void serve(ListenerRole role);

    /// Accepts the connections of the listener of this name.
    void serve(String listener);

    /// Closes the connections that wait for [#serve], and new ones until then. Does nothing once
    /// the listeners are served.
    void turnAway(ListenerRole role);

    /// Closes the connections of the listeners with this role, and new ones until the next
    /// [#serve].
    void suspend(ListenerRole role);

    /// The number of clients and nodes that are connected.
    int connectionCount();
}
