package dev.odradek.sim;

import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.task.TaskQueue;

/// Accepts connections on a port.
public interface SimAcceptor {
    /// Returns the event loop that will own the next connection.
    TaskQueue loop();

    /// Accepts a connection, on its event loop. The connection is already open, so `onOpen` is not
    /// called.
    PeerEvents accept(PeerConnection connection);
}
