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
/// production implementation. It is also a [TlsPeers] and an [HttpHost], which a simulated network
/// need not be.
public interface NodeNetwork extends ListenerControl, AutoCloseable {
    /// Binds the listeners of a node.
    @FunctionalInterface
    interface Opener {
        /// Binds the listeners. Connections wait until [ListenerControl#serve] is called.
        ///
        /// @param coldReads performs blocking disk reads off the event loops
        /// @throws BindFailedException if a listener cannot be bound, in which case none stays
        ///   bound
        NodeNetwork open(
                NetworkConfig config,
                ConnectionLimits limits,
                List<ListenerBinding> listeners,
                RequestDispatcher dispatcher,
                ColdReads coldReads,
                Clock clock)
                throws BindFailedException;
    }

    /// Updates the connection limits. Existing connections stay open. May be called on any thread.
    void limits(ConnectionLimits changed);

    /// Sets the threshold above which requests are logged as slow; 0 disables the log. May be
    /// called on any thread.
    void slowRequestThresholdMs(long ms);

    /// Returns plaintext connections to other nodes. They are closed with the network.
    Peers peers();

    /// Closes without waiting for responses.
    @Override
    void close();

    /// Stops accepting and reading, waits at most `graceMs` for all responses to be sent, and
    /// closes everything. Must not be called on an event loop.
    void close(long graceMs);
}
