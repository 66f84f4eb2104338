package dev.odradek.broker.net.tls;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.security.tls.TlsCredentials;
import dev.odradek.broker.security.tls.TlsEnginePlugin;
import dev.odradek.broker.security.tls.TlsListener;
import dev.odradek.broker.security.tls.TlsPrincipalResolver;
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

/// The TLS engines of one listener, and of connections to the same listener on other nodes. Each
/// connection uses BoringSSL if that behaves like the JDK's engine for it (see [BoringSslProfile]),
/// and the JDK's engine otherwise.
///
/// Thread-safe: connections may start on any event loop while certificates are being replaced.
/// Existing connections keep the certificates that they started with.
public final class TlsEngines {
    /// The handshake timeout. It equals the time for which a client may stall within a request.
    private static final long HANDSHAKE_TIMEOUT_MS = 30_000;

    /// Bounds the wait for an event loop, which may never run the task if it is shutting down.
    private static final long LOOP_WAIT_TIMEOUT_MS = 1_000;

    /// The minimum interval between handshake tasks that run directly on an event loop, so that a
    /// burst of handshakes does not delay other connections.
    private static final long INLINE_TASK_INTERVAL_NANOS = 1_000_000;

    /// The amount of response data that is encrypted into one buffer. Coalescing is cheaper than a
    /// buffer, a promise and a write for each 16 KiB record. Not used with the JDK's engine, which
    /// coalesces on the heap.
    private static final int WRAP_DATA_BYTES = 128 * 1024;

    private final @Nullable TlsListener listener;
    private final @Nullable TlsEnginePlugin plugin;
    private final WorkerPool workers;
    private final Clock clock;
    private final AtomicLong lastInlineTaskNanos;
    // Guarded by this, because a context is released as soon as it is replaced, so it must not be
    // in use by another thread at that time.
    private @Nullable TlsContexts server;
    private @Nullable TlsContexts client;
    private boolean hasFastHandshake;

    /// Nodes with which a BoringSSL handshake failed. Guarded by this.
    private final Set<PeerAddress> jdkPeers = new HashSet<>();

    /// @param workers run the expensive parts of handshakes
    /// @throws dev.odradek.broker.config.setting.InvalidSettingException if no engine supports the
    ///   settings
    public TlsEngines(TlsListener listener, WorkerPool workers, Clock clock) {
        this.listener = listener;
        this.plugin = null;
        this.workers = workers;
        this.clock = clock;
        this.lastInlineTaskNanos = new AtomicLong(clock.nanoTime());
        if (JvmTlsPolicy.isFullyKnown()) {
            // Load the native library in the background while this thread determines the JVM's
            // policy.
            workers.execute(OpenSsl::isAvailable);
        }
        listener.subscribe(credentials -> use(listener.use(), credentials));
    }

    /// Uses the engines of a custom engine factory.
    ///
    /// @param workers run the expensive parts of handshakes
    public TlsEngines(TlsEnginePlugin plugin, WorkerPool workers, Clock clock) {
        this.listener = null;
        this.plugin = plugin;
        this.workers = workers;
        this.clock = clock;
        this.lastInlineTaskNanos = new AtomicLong(clock.nanoTime());
    }

    /// Returns the resolver for the principals of clients.
    public TlsPrincipalResolver principalResolver() {
        return listener == null
                ? requireNonNull(plugin).principalResolver()
                : listener.principalResolver();
    }

    /// Returns the first handler of an accepted connection, which selects the engine based on the
    /// ClientHello.
    public ChannelHandler acceptor(Channel channel) {
        return plugin == null
                ? new EngineSelector(hello -> accept(channel, hello), clock, HANDSHAKE_TIMEOUT_MS)
                : accept(channel);
    }

    /// Returns the TLS handler for an accepted connection, using the engine that can serve any
    /// client.
    public synchronized SslHandler accept(Channel channel) {
        if (plugin != null) {
            return channel.remoteAddress() instanceof InetSocketAddress client
                    ? handler(
                            plugin.server(client.getAddress().getHostAddress(), client.getPort()),
                            channel)
                    : handler(plugin.server("", -1), channel);
        }
        return withoutRenegotiation(handler(requireNonNull(server).jdk().server(), channel));
    }

    private synchronized SslHandler accept(Channel channel, @Nullable ClientHello hello) {
        SslContext context = hello == null ? null : requireNonNull(server).boringSslFor(hello);
        if (context == null) {
            return accept(channel);
        }
        EventLoop loop = channel.eventLoop();
        return tuned(
                context.newHandler(
                        channel.alloc(), hasFastHandshake ? inlineTasks(loop) : tasks(loop)));
    }

    /// Returns the TLS handler for a connection to another node.
    public synchronized SslHandler connect(Channel channel, PeerAddress address) {
        String host = address.host();
        int port = address.port();
        if (plugin != null) {
            return handler(plugin.client(host, port), channel);
        }
        TlsContexts contexts = requireNonNull(client);
        SslContext context = jdkPeers.contains(address) ? null : contexts.boringSsl();
        return context == null
                ? withoutRenegotiation(handler(contexts.jdk().client(host, port), channel))
                : tuned(
                        context.newHandler(
                                channel.alloc(), host, port, tasks(channel.eventLoop())));
    }

    /// Records a failed handshake with another node. A client cannot know in advance whether
    /// BoringSSL supports the server's key and cipher suites, so after a failure with BoringSSL the
    /// next connection tries the JDK's engine. If that also fails, the engine was not the cause,
    /// and BoringSSL is tried again.
    ///
    /// @return whether the next connection tries the JDK's engine instead of `failed`
    public synchronized boolean fallBack(PeerAddress address, SSLEngine failed) {
        if (plugin == null && failed instanceof ReferenceCountedOpenSslEngine) {
            jdkPeers.add(address);
            return true;
        }
        jdkPeers.remove(address);
        return false;
    }

    private SslHandler handler(SSLEngine engine, Channel channel) {
        var handler = new SslHandler(engine, tasks(channel.eventLoop()));
        handler.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT_MS);
        return handler;
    }

    private static SslHandler tuned(SslHandler boringSsl) {
        boringSsl.setWrapDataSize(WRAP_DATA_BYTES);
        boringSsl.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT_MS);
        return boringSsl;
    }

    /// Disables renegotiation, because it could change the peer's identity; Kafka and BoringSSL
    /// reject it too. The JDK has no per-engine switch for this, so all cipher suites are disabled
    /// after the first handshake, which makes any further handshake fail.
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

    /// Returns an executor that runs handshake tasks on worker threads. A worker takes its next
    /// task only after the event loop has resumed the previous handshake. A burst of handshakes
    /// therefore never builds up a long queue on the event loop, which would delay other
    /// connections.
    private Executor tasks(EventLoop loop) {
        return task -> {
            try {
                workers.execute(() -> {
                    task.run();
                    awaitLoop(loop);
                });
            } catch (QueueClosedException e) {
                throw new RejectedExecutionException(e);
            }
        };
    }

    /// Returns an executor that runs cheap tasks directly on the event loop, at a limited rate,
    /// because two thread handoffs would cost more than the task.
    private Executor inlineTasks(EventLoop loop) {
        Executor workerTasks = tasks(loop);
        return task -> {
            long last = lastInlineTaskNanos.get();
            long now = clock.nanoTime();
            if (now - last >= INLINE_TASK_INTERVAL_NANOS
                    && lastInlineTaskNanos.compareAndSet(last, now)) {
                task.run();
            } else {
                workerTasks.execute(task);
            }
        };
    }

    private static void awaitLoop(EventLoop loop) {
        var reached = new CountDownLatch(1);
        try {
            loop.execute(reached::countDown);
            var _ = reached.await(LOOP_WAIT_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The event loop has shut down and closed its connections.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Frees the native memory of the current certificates once their connections have closed. A
    /// connection that still starts uses the JDK's engine.
    public synchronized void release() {
        if (server != null) {
            server.release();
        }
        if (client != null) {
            client.release();
        }
    }

    private void use(TlsCredentials.Use use, TlsCredentials credentials) {
        TlsContexts newServer =
                use.serves() ? new TlsContexts(credentials, TlsContexts.Role.SERVER, clock) : null;
        TlsContexts newClient =
                use.connects()
                        ? new TlsContexts(credentials, TlsContexts.Role.CLIENT, clock)
                        : null;
        synchronized (this) {
            release();
            server = newServer;
            client = newClient;
            hasFastHandshake = credentials.hasFastHandshake();
            jdkPeers.clear();
        }
    }
}
