package dev.odradek.broker.net.tls;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.security.tls.ClientNames;
import dev.odradek.broker.security.tls.Credentials;
import dev.odradek.broker.security.tls.PluggedEngines;
import dev.odradek.broker.security.tls.TlsListener;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// The TLS engines of one listener, and of connections to the listener of that name on other nodes.
/// Each connection uses BoringSSL if that behaves like the JDK's engine for it, see
/// [BoringSslProfile], and the JDK's engine otherwise.
///
/// Thread-safe: connections may begin on any event loop while certificates are replaced. Those that
/// exist keep what they began with.
public final class TlsEngines {
    /// As long as a client may pause within a request.
    private static final long HANDSHAKE_MS = 30_000;

    /// A loop that ends may never come to it.
    private static final long TURN_MS_MAX = 1_000;

    /// So rarely at most does a loop do a quick part itself: many handshakes at once must not keep
    /// other connections waiting.
    private static final long QUICK_EVERY_NANOS = 1_000_000;

    /// So much of an answer is encrypted into one buffer: a buffer, a promise and a write for each
    /// record of 16 KiB cost more than to gather it. Not for the JDK, which gathers on the heap.
    private static final int GATHERED_BYTES = 128 * 1024;

    private final @Nullable TlsListener listener;
    private final @Nullable PluggedEngines plugged;
    private final WorkerPool workers;
    private final Clock clock;
    private final AtomicLong quickAtNanos;
    // Guarded by this: a context that was replaced is released at once.
    private @Nullable TlsContexts server;
    private @Nullable TlsContexts client;
    private boolean isQuick;

    /// Nodes with which a BoringSSL handshake failed. Guarded by this.
    private final Set<PeerAddress> jdkPeers = new HashSet<>();

    /// @param workers carry the costly parts of handshakes
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException when no engine can do what
    ///   the settings say
    public TlsEngines(TlsListener listener, WorkerPool workers, Clock clock) {
        this.listener = listener;
        this.plugged = null;
        this.workers = workers;
        this.clock = clock;
        this.quickAtNanos = new AtomicLong(clock.nanoTime());
        if (JvmTlsPolicy.isUnderstood()) {
            // Loads the native library while this thread determines the JVM's policy.
            workers.execute(OpenSsl::isAvailable);
        }
        listener.follow(credentials -> use(listener.use(), credentials));
    }

    /// Engines that a class of the user's makes.
    ///
    /// @param workers as above
    public TlsEngines(PluggedEngines plugged, WorkerPool workers, Clock clock) {
        this.listener = null;
        this.plugged = plugged;
        this.workers = workers;
        this.clock = clock;
        this.quickAtNanos = new AtomicLong(clock.nanoTime());
    }

    /// Who those are that connect here.
    public ClientNames names() {
        return listener == null ? requireNonNull(plugged).names() : listener.names();
    }

    /// The first handler of an accepted connection: it selects the engine by the ClientHello.
    public ChannelHandler acceptor(Channel channel) {
        return plugged == null
                ? new EngineSelector(hello -> accept(channel, hello), clock, HANDSHAKE_MS)
                : accept(channel);
    }

    /// Encrypts an accepted connection with the engine that can serve any client.
    public synchronized SslHandler accept(Channel channel) {
        if (plugged != null) {
            return channel.remoteAddress() instanceof InetSocketAddress client
                    ? handler(
                            plugged.server(client.getAddress().getHostAddress(), client.getPort()),
                            channel)
                    : handler(plugged.server("", -1), channel);
        }
        return withoutRenegotiation(handler(requireNonNull(server).jdk().server(), channel));
    }

    private synchronized SslHandler accept(Channel channel, @Nullable ClientHello hello) {
        SslContext context = hello == null ? null : requireNonNull(server).boringSslFor(hello);
        if (context == null) {
            return accept(channel);
        }
        EventLoop loop = channel.eventLoop();
        return tuned(context.newHandler(channel.alloc(), isQuick ? quickTasks(loop) : tasks(loop)));
    }

    /// Encrypts a connection to another node.
    public synchronized SslHandler connect(Channel channel, PeerAddress address) {
        String host = address.host();
        int port = address.port();
        if (plugged != null) {
            return handler(plugged.client(host, port), channel);
        }
        TlsContexts contexts = requireNonNull(client);
        SslContext context = jdkPeers.contains(address) ? null : contexts.boringSsl();
        return context == null
                ? withoutRenegotiation(handler(contexts.jdk().client(host, port), channel))
                : tuned(
                        context.newHandler(
                                channel.alloc(), host, port, tasks(channel.eventLoop())));
    }

    /// Records a failed handshake with another node. A client cannot know the server's key or
    /// cipher suites in advance, so the JDK's engine is tried after BoringSSL. If that fails too,
    /// the engine was not the cause, and BoringSSL is tried again.
    ///
    /// @return whether the next connection tries the JDK's engine in place of `failed`
    public synchronized boolean fallBack(PeerAddress address, SSLEngine failed) {
        if (plugged == null && failed instanceof ReferenceCountedOpenSslEngine) {
            jdkPeers.add(address);
            return true;
        }
        jdkPeers.remove(address);
        return false;
    }

    private SslHandler handler(SSLEngine engine, Channel channel) {
        var handler = new SslHandler(engine, tasks(channel.eventLoop()));
        handler.setHandshakeTimeoutMillis(HANDSHAKE_MS);
        return handler;
    }

    private static SslHandler tuned(SslHandler boringSsl) {
        boringSsl.setWrapDataSize(GATHERED_BYTES);
        boringSsl.setHandshakeTimeoutMillis(HANDSHAKE_MS);
        return boringSsl;
    }

    /// Kafka and BoringSSL reject renegotiation, which could change the peer's identity. The JDK
    /// has no switch for one engine, but cannot begin a handshake without cipher suites.
    private static SslHandler withoutRenegotiation(SslHandler jdk) {
        SSLEngine engine = jdk.engine();
        jdk.handshakeFuture()
                .addListener(handshake -> {
                    if (handshake.isSuccess()
                            && !engine.getSession().getProtocol().equals("TLSv1.3")) {
                        engine.setEnabledCipherSuites(new String[0]);
                    }
                });
        return jdk;
    }

    /// Takes the next task only when the loop has gone on with the handshake of the one before, so
    /// that many handshakes at once never make a long queue there, on which other connections wait.
    private Executor tasks(EventLoop loop) {
        return task -> {
            try {
                workers.execute(() -> {
                    task.run();
                    awaitTurn(loop);
                });
            } catch (QueueClosedException e) {
                throw new RejectedExecutionException(e);
            }
        };
    }

    /// One at a time on the loop itself: to change threads twice would cost more than the task.
    private Executor quickTasks(EventLoop loop) {
        Executor others = tasks(loop);
        return task -> {
            long last = quickAtNanos.get();
            long now = clock.nanoTime();
            if (now - last >= QUICK_EVERY_NANOS && quickAtNanos.compareAndSet(last, now)) {
                task.run();
            } else {
                others.execute(task);
            }
        };
    }

    private static void awaitTurn(EventLoop loop) {
        var reached = new CountDownLatch(1);
        try {
            loop.execute(reached::countDown);
            var _ = reached.await(TURN_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The loop has ended, and its connections with it.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void use(Credentials.Use use, Credentials credentials) {
        TlsContexts newServer =
                use.serves() ? new TlsContexts(credentials, TlsContexts.Role.SERVER, clock) : null;
        TlsContexts newClient =
                use.connects()
                        ? new TlsContexts(credentials, TlsContexts.Role.CLIENT, clock)
                        : null;
        synchronized (this) {
            if (server != null) {
                server.release();
            }
            if (client != null) {
                client.release();
            }
            server = newServer;
            client = newClient;
            isQuick = credentials.isQuickToServe();
            jdkPeers.clear();
        }
    }
}
