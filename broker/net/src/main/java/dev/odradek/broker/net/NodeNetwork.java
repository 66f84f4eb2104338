package dev.odradek.broker.net;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.net.Peers;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ListenerControl;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.broker.net.listener.ListenerBinding;
import java.util.List;

/// The network of a node: its listeners, and its connections to other nodes. [NetworkServer] is the
/// real one. It is also a [TlsPeers] and an [HttpHost], which a simulated network need not be.
public interface NodeNetwork extends ListenerControl, AutoCloseable {
    /// Binds the listeners of a node.
    @FunctionalInterface
    interface Opener {
        /// Connections wait until [ListenerControl#serve].
        ///
        /// @param coldReads waits for disks in place of the event loops
        /// @throws BindFailedException when one cannot be bound; then none is
        NodeNetwork open(
                NetworkConfig config,
                ConnectionLimits limits,
                List<ListenerBinding> listeners,
                RequestDispatcher dispatcher,
                ColdReads coldReads,
                Clock clock)
                throws BindFailedException;
    }

    /// Sets other limits on connections; those that exist stay. Any thread.
    void limits(ConnectionLimits changed);

    /// Logs requests that take longer than `ms`; 0 logs none. Any thread.
    void slowAfterMs(long ms);

    /// Plaintext connections to other nodes; they close with the network.
    Peers peers();

    /// Closes without waiting for responses.
    @Override
    void close();

    /// Stops accepting and reading, waits at most `graceMs` until every response is sent, and
    /// closes everything. Not called on an event loop.
    void close(long graceMs);
}
