package dev.odradek.broker.net;

import dev.odradek.broker.net.http.HttpPages;
import dev.odradek.broker.net.tls.TlsEngines;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// A network layer that can serve HTTP on its event loops.
///
/// Thread-safe.
public interface HttpHost {
    /// Serves `pages` at an address until the network closes.
    ///
    /// @param tls also serves HTTPS on the port; null for plain HTTP only
    /// @return the bound port, which the system chooses if the address has port 0
    /// @throws java.nio.channels.ClosedChannelException if the network has closed
    /// @throws IOException if the address cannot be bound
    int serveHttp(InetSocketAddress address, @Nullable TlsEngines tls, HttpPages pages)
            throws IOException;

    /// Runs a task about once a second on the control loop, which serves the node's own port.
    ///
    /// @param task must not block, throw or take a partition's lock
    void everySecond(Runnable task);
}
