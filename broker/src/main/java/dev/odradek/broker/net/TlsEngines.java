package dev.odradek.broker.net;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.SslSettings;
import dev.odradek.broker.security.tls.ClientNames;
import dev.odradek.broker.security.tls.Credentials;
import dev.odradek.broker.security.tls.PluggedEngines;
import dev.odradek.broker.security.tls.TlsListener;
import dev.odradek.broker.security.tls.TlsSettings;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// The engines of TLS for one listener, and for connections to the listener of that name on other
/// nodes: BoringSSL's, and the JDK's where the settings ask for what only that has.
///
/// Thread-safe: connections may begin on any event loop while certificates are replaced. Those that
/// exist keep what they began with.
public final class TlsEngines {
    /// As long as a client has for its first request.
    private static final long HANDSHAKE_MS = 30_000;

    /// A loop that ends may never come to it.
    private static final long TURN_MS_MAX = 1_000;

    /// So rarely at most does a loop do a quick part itself: many handshakes at once must not keep
    /// other connections waiting.
    private static final long QUICK_EVERY_NANOS = 1_000_000;

    /// So much of an answer is encrypted into one buffer: a buffer, a promise and a write for each
    /// record of 16 KiB cost more than to gather it. Not for the JDK, which gathers on the heap.
    private static final int GATHERED_BYTES = 128 * 1024;

    private static final Set<String> BORING_PROTOCOLS = Set.of("TLSv1.2", "TLSv1.3");

    private final @Nullable TlsListener listener;
    private final @Nullable PluggedEngines plugged;
    private final WorkerPool workers;
    private final Clock clock;
    private final AtomicLong quickAtNanos;
    // Guarded by this: a context that was replaced is released at once.
    private @Nullable SslContext server;
    private @Nullable SslContext client;
    private boolean isQuick;

    /// @param workers carry the costly parts of handshakes
    /// @throws dev.odradek.broker.config.InvalidSettingException when no engine can do what the
    ///   settings say
    public TlsEngines(TlsListener listener, WorkerPool workers, Clock clock) {
        this.listener = listener;
        this.plugged = null;
        this.workers = workers;
        this.clock = clock;
        this.quickAtNanos = new AtomicLong(clock.nanoTime());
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
    ClientNames names() {
        return listener == null ? requireNonNull(plugged).names() : listener.names();
    }

    /// Encrypts a connection that came in.
    synchronized SslHandler accept(Channel channel) {
        if (plugged != null) {
            return channel.remoteAddress() instanceof InetSocketAddress client
                    ? handler(
                            plugged.server(client.getAddress().getHostAddress(), client.getPort()),
                            channel)
                    : handler(plugged.server("", -1), channel);
        }
        return handler(server, null, channel);
    }

    /// Encrypts a connection to another node.
    synchronized SslHandler connect(Channel channel, PeerAddress address) {
        if (plugged != null) {
            return handler(plugged.client(address.host(), address.port()), channel);
        }
        return handler(client, address, channel);
    }

    private SslHandler handler(SSLEngine engine, Channel channel) {
        var handler = new SslHandler(engine, tasks(channel.eventLoop()));
        handler.setHandshakeTimeoutMillis(HANDSHAKE_MS);
        return handler;
    }

    private SslHandler handler(
            @Nullable SslContext context, @Nullable PeerAddress address, Channel channel) {
        if (context == null) {
            throw new IllegalStateException("a listener that this node does not use so");
        }
        EventLoop loop = channel.eventLoop();
        Executor executor = address == null && isQuick ? quickTasks(loop) : tasks(loop);
        SslHandler handler =
                address == null
                        ? context.newHandler(channel.alloc(), executor)
                        : context.newHandler(
                                channel.alloc(), address.host(), address.port(), executor);
        if (context instanceof ReferenceCountedOpenSslContext) {
            handler.setWrapDataSize(GATHERED_BYTES);
        }
        handler.setHandshakeTimeoutMillis(HANDSHAKE_MS);
        return handler;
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
        SslContext newServer = use.serves() ? server(credentials) : null;
        SslContext newClient = use.connects() ? client(credentials) : null;
        synchronized (this) {
            ReferenceCountUtil.release(server);
            ReferenceCountUtil.release(client);
            server = newServer;
            client = newClient;
            isQuick = credentials.isQuickToServe() && isForBoringSsl(credentials);
        }
    }

    private static SslContext server(Credentials credentials) {
        KeyManagerFactory keys = credentials.keys();
        if (keys == null) {
            throw new IllegalArgumentException("a server without a key");
        }
        if (isForBoringSsl(credentials)) {
            // Otherwise it is given key and certificates anew for each handshake, as text.
            keys = new OpenSslCachingX509KeyManagerFactory(keys);
        }
        ClientAuth asked =
                switch (credentials.settings().clientAuth()) {
                    case NONE -> ClientAuth.NONE;
                    case REQUESTED -> ClientAuth.OPTIONAL;
                    case REQUIRED -> ClientAuth.REQUIRE;
                };
        SslContext context =
                build(SslContextBuilder.forServer(keys).clientAuth(asked), credentials);
        if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
            // Clients that come again bring their session with them; BoringSSL makes the keys.
            sessions.setTicketKeys();
        }
        return context;
    }

    private static SslContext client(Credentials credentials) {
        return build(
                SslContextBuilder.forClient()
                        .keyManager(credentials.keys())
                        .endpointIdentificationAlgorithm(
                                credentials.settings().endpointIdentification()),
                credentials);
    }

    private static SslContext build(SslContextBuilder builder, Credentials credentials) {
        TlsSettings settings = credentials.settings();
        boolean boring = isForBoringSsl(credentials);
        builder.sslProvider(boring ? SslProvider.OPENSSL_REFCNT : SslProvider.JDK)
                .trustManager(credentials.trusted())
                .protocols(settings.protocols());
        if (!boring) {
            builder.sslContextProvider(settings.provider()).secureRandom(settings.random());
        } else if (credentials.trusted().getTrustManagers()[0]
                instanceof X509ExtendedTrustManager trust) {
            builder.trustManager(new ExplainedTrust(trust));
        }
        if (!settings.cipherSuites().isEmpty()) {
            builder.ciphers(settings.cipherSuites(), IdentityCipherSuiteFilter.INSTANCE);
        }
        try {
            SslContext context = builder.build();
            // Not before there is an engine does it say what it cannot do.
            ReferenceCountUtil.release(context.newEngine(ByteBufAllocator.DEFAULT));
            return context;
        } catch (SSLException | IllegalArgumentException e) {
            throw settings.refusal(
                    settings.cipherSuites().isEmpty()
                            ? SslSettings.SSL_ENABLED_PROTOCOLS
                            : SslSettings.SSL_CIPHER_SUITES,
                    String.valueOf(e.getMessage()));
        }
    }

    /// Whether BoringSSL does exactly what the settings say: it has cipher suites of its own for
    /// TLS 1.3, and needs the private key itself.
    private static boolean isForBoringSsl(Credentials credentials) {
        TlsSettings settings = credentials.settings();
        return settings.provider() == null
                && !settings.hasOwnProviders()
                && settings.random() == null
                && settings.cipherSuites().isEmpty()
                && BORING_PROTOCOLS.containsAll(settings.protocols())
                && credentials.hasPlainKeys()
                && OpenSsl.isAvailable();
    }
}
