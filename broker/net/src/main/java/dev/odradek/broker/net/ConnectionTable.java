package dev.odradek.broker.net;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.listener.ListenerBinding;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// All open connections, by event loop. Any thread may read the table, but a connection is only
/// modified on its own event loop.
final class ConnectionTable {
    private final Clock clock;
    private final long idleMs;
    private final Map<EventLoop, Set<Connection>> byLoop = new ConcurrentHashMap<>();

    /// @param idleMs the maximum idle time of a connection; -1 for no limit
    ConnectionTable(Clock clock, long idleMs) {
        this.clock = clock;
        this.idleMs = idleMs;
    }

    void add(Connection connection) {
        connectionsOf(connection.channel().eventLoop()).add(connection);
    }

    void remove(Connection connection) {
        connectionsOf(connection.channel().eventLoop()).remove(connection);
    }

    int size() {
        int size = 0;
        for (Set<Connection> connections : byLoop.values()) {
            size += connections.size();
        }
        return size;
    }

    /// Visits all connections of an event loop. May be called on any thread.
    void forEach(EventLoop loop, Consumer<Connection> visitor) {
        connectionsOf(loop).forEach(visitor);
    }

    /// Runs the periodic check of each connection of `loop`. Must be called on that loop.
    void sweep(EventLoop loop) {
        long now = clock.nanoTime();
        for (Connection connection : connectionsOf(loop)) {
            connection.check(now, idleMs);
        }
    }

    /// Closes the least recently active connection among the non-privileged listeners of a role.
    /// May be called on any thread.
    void closeLongestIdle(ListenerRole role) {
        Connection longest = null;
        for (Set<Connection> connections : byLoop.values()) {
            for (Connection connection : connections) {
                ListenerBinding listener = connection.listener();
                if (listener.role() == role
                        && !listener.privileged()
                        && isIdleLonger(connection, longest)) {
                    longest = connection;
                }
            }
        }
        if (longest != null) {
            Connection victim = longest;
            victim.channel()
                    .eventLoop()
                    .execute(() ->
                            victim.close(
                                    CloseReason.CONNECTION_LIMIT,
                                    "max.connections was reached, and an inter-broker"
                                            + " connection takes priority"));
        }
    }

    /// Stops reading requests from the connections of `loop`. Must be called on that loop.
    void stopReading(EventLoop loop) {
        connectionsOf(loop).forEach(Connection::stopReading);
    }

    /// Whether all connections of `loop` have sent all their responses. Must be called on that
    /// loop.
    boolean isDrained(EventLoop loop) {
        for (Connection connection : connectionsOf(loop)) {
            if (!connection.isDrained()) {
                return false;
            }
        }
        return true;
    }

    /// Closes the connections of `loop`. Must be called on that loop.
    void closeAll(EventLoop loop) {
        for (Connection connection : connectionsOf(loop)) {
            connection.close(CloseReason.SHUTDOWN, "the node is shutting down");
        }
    }

    /// Closes the connections of a listener. May be called on any thread.
    void closeAll(ListenerBinding listener, CloseReason reason, String detail) {
        byLoop.forEach((loop, connections) ->
                loop.execute(() -> {
                    for (Connection connection : connections) {
                        if (connection.listener().equals(listener)) {
                            connection.close(reason, detail);
                        }
                    }
                }));
    }

    private Set<Connection> connectionsOf(EventLoop loop) {
        return byLoop.computeIfAbsent(loop, _ -> ConcurrentHashMap.newKeySet());
    }

    private static boolean isIdleLonger(Connection connection, @Nullable Connection other) {
        return other == null || connection.lastActivityNanos() - other.lastActivityNanos() < 0;
    }
}
