package dev.odradek.broker.net.tls;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.NetworkConfigs;
import dev.odradek.broker.net.StubHandler;
import dev.odradek.broker.net.TestNode;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.security.tls.TestAuthority;
import dev.odradek.broker.security.tls.TlsCredentials;
import dev.odradek.broker.security.tls.TlsListener;
import dev.odradek.broker.security.tls.TlsSettings;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.OpenSslSession;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// A node with one TLS listener, which can also connect to other nodes.
final class TlsTestServer implements AutoCloseable {
    private final WorkerPool workers =
            new ThreadTasks(
                            Clock.system(),
                            (name, failure) -> {
                                throw new AssertionError(name, failure);
                            })
                    .pool("tls-handshake", 2);
    private final Map<String, String> settings = new HashMap<>();
    private final TlsListener listener;
    private final TlsEngines engines;
    private final TestNode node;
    private volatile boolean usedBoringSsl;
    private volatile String peer = "";

    TlsTestServer(Map<String, String> ssl) {
        this(ssl, Clock.system());
    }

    /// @param clock the clock of the engines; certificates are validated against the system clock
    TlsTestServer(Map<String, String> ssl, Clock clock) {
        settings.put("process.roles", "broker,controller");
        settings.put("node.id", "1");
        settings.put("controller.quorum.voters", "1@localhost:9093");
        settings.put("listeners", "SSL://localhost:9092,CONTROLLER://localhost:9093");
        settings.put("security.inter.broker.protocol", "SSL");
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("listener.security.protocol.map", "SSL:SSL,CONTROLLER:PLAINTEXT");
        settings.putAll(ssl);
        listener =
                new TlsListener(
                        new TlsSettings(BrokerConfig.of(settings), "SSL"),
                        new TlsCredentials.Use(true, true, false),
                        new RealDisk(),
                        Clock.system());
        engines = new TlsEngines(listener, workers, clock);
        var binding =
                new ListenerBinding("SSL", "127.0.0.1", 0, ListenerRole.BROKER, false, engines);
        node =
                new TestNode(
                        NetworkConfigs.defaults(),
                        ConnectionLimits.NONE,
                        List.of(binding),
                        new StubHandler<>(
                                Apis.METADATA,
                                (context, _, reply) -> {
                                    usedBoringSsl =
                                            context.connection().tls() instanceof OpenSslSession;
                                    peer = subject(context.connection().tls());
                                    reply.send(new MetadataResponse());
                                }));
    }

    /// Returns a mutable map with the settings of a node that uses the given certificate.
    static Map<String, String> settings(
            TestAuthority.Issued own, String trustedPem, String clientAuth) {
        return new HashMap<>(
                Map.of(
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.key",
                        own.keyPem(),
                        "ssl.keystore.certificate.chain",
                        own.certificatePem(),
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.certificates",
                        trustedPem,
                        "ssl.client.auth",
                        clientAuth));
    }

    int port() {
        return node.server.port("SSL");
    }

    TestNode node() {
        return node;
    }

    /// Whether the last request arrived through BoringSSL.
    boolean usedBoringSsl() {
        return usedBoringSsl;
    }

    /// Returns the subject of the certificate behind the last request, or an empty string.
    String peer() {
        return peer;
    }

    private static String subject(@Nullable SSLSession session) {
        try {
            return requireNonNull(session).getPeerPrincipal().getName();
        } catch (SSLPeerUnverifiedException _) {
            return "";
        }
    }

    void releaseEngines() {
        engines.release();
    }

    /// Changes a setting at run time.
    void set(String name, String value) {
        settings.put(name, value);
        listener.settings(BrokerConfig.of(settings));
    }

    /// Whether a request on one new connection to `other` gets a response.
    boolean reaches(TlsTestServer other) {
        var served = new CompletableFuture<Boolean>();
        var events =
                new PeerEvents() {
                    @Override
                    public void onOpen() {}

                    @Override
                    public void onFrame(ByteBuf frame) {
                        served.complete(true);
                    }

                    @Override
                    public void onClosed(DisconnectCause cause) {
                        served.complete(false);
                    }
                };
        var peers = node.server.peers(engines);
        TaskQueue loop = peers.loops().getLast();
        var connection = peers.connect(new PeerAddress("127.0.0.1", other.port()), loop, events);
        loop.execute(
                () -> connection.send(Unpooled.wrappedBuffer(TlsTestClient.REQUEST).skipBytes(4)));
        try {
            return served.orTimeout(60, TimeUnit.SECONDS).join();
        } finally {
            loop.execute(connection::close);
        }
    }

    @Override
    public void close() throws IOException {
        node.close();
        workers.close();
        releaseEngines();
    }
}
