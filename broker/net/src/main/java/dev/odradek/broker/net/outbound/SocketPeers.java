package dev.odradek.broker.net.outbound;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.net.ConnectionLogs;
import dev.odradek.broker.net.loop.EventLoops;
import dev.odradek.broker.net.loop.LoopRole;
import dev.odradek.broker.net.tls.TlsEngines;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens connections from this node to other nodes, on the replication loops and the control loop.
///
/// Any thread may call [#connect]; the returned connection is confined to its event loop.
public final class SocketPeers implements Peers, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SocketPeers.class);

    /// The connect timeout, after which an address counts as unreachable.
    private static final int CONNECT_TIMEOUT_MS = 10_000;

    private final EventLoops loops;
    private final ByteBufAllocator allocator;
    private final Clock clock;
    private final HostLookup hosts = new HostLookup();
    private final ChannelGroup channels =
            new DefaultChannelGroup("peers", ImmediateEventExecutor.INSTANCE, true);

    private final RateLimitedLog handshakes;

    public SocketPeers(EventLoops loops, ByteBufAllocator allocator, Clock clock) {
        this.loops = loops;
        this.allocator = allocator;
        this.clock = clock;
        this.handshakes = ConnectionLogs.limited(log, clock);
    }

    @Override
    public List<TaskQueue> loops() {
        // Accepted connections tend to be assigned to the first loops, so the order is reversed for
        // outbound connections to spread the load.
        return loops.of(LoopRole.REPLICATION).reversed().stream().map(loops::queue).toList();
    }

    @Override
    public TaskQueue controlLoop() {
        return loops.queue(loops.control());
    }

    /// Returns a view that connects with TLS.
    public Peers withTls(TlsEngines tls) {
        return new Peers() {
            @Override
            public List<TaskQueue> loops() {
                return SocketPeers.this.loops();
            }

            @Override
            public TaskQueue controlLoop() {
                return SocketPeers.this.controlLoop();
            }

            @Override
            public PeerConnection connect(PeerAddress address, TaskQueue loop, PeerEvents events) {
                var server = new PeerTls(tls, address, handshakes, events);
                return SocketPeers.this.connect(address, loop, events, server);
            }
        };
    }

    @Override
    public PeerConnection connect(PeerAddress address, TaskQueue loop, PeerEvents events) {
        return connect(address, loop, events, null);
    }

    private PeerConnection connect(
            PeerAddress address, TaskQueue loop, PeerEvents events, @Nullable PeerTls tls) {
        EventLoop eventLoop = loops.loop(loop);
        loops.use(eventLoop);
        var connection = new SocketConnection(address, loop, events, clock);
        Bootstrap bootstrap = bootstrap(eventLoop, connection, tls);
        hosts.resolve(
                address.host(),
                found -> {
                    try {
                        eventLoop.execute(() -> connection.open(bootstrap, found));
                    } catch (RejectedExecutionException _) {
                        // The event loop has shut down and closed its connections, so no callback
                        // is needed.
                    }
                });
        return connection;
    }

    /// Closes all connections. Connections that are opened later are closed immediately.
    @Override
    public void close() {
        channels.close().awaitUninterruptibly();
        hosts.close();
    }

    private Bootstrap bootstrap(
            EventLoop loop, SocketConnection connection, @Nullable PeerTls tls) {
        return new Bootstrap()
                .group(loop)
                .channel(loops.socketChannel())
                .disableResolver()
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.ALLOCATOR, allocator)
                .handler(new PeerInitializer(connection, channels, tls));
    }
}
