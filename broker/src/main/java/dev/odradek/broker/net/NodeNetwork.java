package dev.odradek.broker.net;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.net.Peers;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.net.http.HttpPages;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.net.tls.TlsEngines;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The network as a node sees it: what it listens on, and the way to other nodes. [NetworkServer]
/// is the real one.
///
/// ```
/// open()     -> ports are bound, clients wait in the backlog
/// turnAway() -> they wait no longer, and go on to other nodes
/// serve()    -> connections of the listeners with that role are taken in
/// close()    -> no more requests; answers that are due leave; connections end
/// ```
public interface NodeNetwork extends AutoCloseable {
    /// Binds what a node listens on.
    @FunctionalInterface
    interface Opener {
        /// Connections wait until [NodeNetwork#serve].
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

    /// The port that the listener of this name is bound to.
    int port(String listener);

    /// Takes in the connections of the listeners with this role.
    void serve(ListenerRole role);

    /// Takes in the connections of the listener of this name.
    default void serve(String listener) {
        throw new UnsupportedOperationException("this network opens no listener by itself");
    }

    /// Closes the connections of clients that wait for [#serve], and those to come until then; does
    /// nothing after it. Any thread.
    void turnAway(ListenerRole role);

    /// Closes the connections of the listeners with this role, and those to come until the next
    /// [#serve]. Any thread.
    default void suspend(ListenerRole role) {}

    /// Sets other limits on connections; those that exist stay. Any thread.
    void limits(ConnectionLimits changed);

    /// Connections to other nodes; they end with the network.
    Peers peers();

    /// The same connections, encrypted; plaintext where `tls` is null.
    default Peers peers(@Nullable TlsEngines tls) {
        if (tls != null) {
            throw new UnsupportedOperationException("this network has no TLS");
        }
        return peers();
    }

    /// Has requests logged that take longer; 0 for none. Any thread.
    default void slowAfterMs(long ms) {}

    /// Clients and nodes that are connected; any thread.
    default int connectionCount() {
        return 0;
    }

    /// Runs a task about once a second, on the control loop. Any thread.
    ///
    /// @param task does not wait, throw or take a partition's lock
    default void everySecond(Runnable task) {
        throw new UnsupportedOperationException("this network has no event loops");
    }

    /// Answers HTTP at another address, on the control loop. Ends with the network.
    ///
    /// @param tls also serves HTTPS on the port; null for plain HTTP only
    /// @return the port, which was found where 0 was asked for
    /// @throws IOException when the address cannot be bound
    default int serveHttp(InetSocketAddress address, @Nullable TlsEngines tls, HttpPages pages)
            throws IOException {
        throw new IOException("this network speaks no HTTP");
    }

    /// Closes without waiting for answers.
    @Override
    void close();

    /// Stops accepting and reading, waits at most `graceMs` until every answer is sent, and ends
    /// everything. Not called on an event loop.
    void close(long graceMs);
}
