package dev.odradek.broker;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/// Allocates ports that a node binds later.
public final class ReservedPorts {
    private ReservedPorts() {}

    /// Returns a free port of the loopback interface. A port that was merely released could be
    /// assigned to the next listener on port 0, in any process. This one has a connection in
    /// `TIME_WAIT`, so for about a minute only a listener that names it can get it.
    public static int next() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var listener = new ServerSocket(0, 1, loopback);
                var _ = new Socket(loopback, listener.getLocalPort())) {
            // The side that closes first enters TIME_WAIT.
            listener.accept().close();
            return listener.getLocalPort();
        }
    }
}
