package dev.odradek.broker.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.NetworkConfigs;
import dev.odradek.broker.net.RawClient;
import dev.odradek.broker.net.StubHandler;
import dev.odradek.broker.net.TestNode;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.security.tls.TestAuthority;
import dev.odradek.broker.security.tls.TlsCredentials;
import dev.odradek.broker.security.tls.TlsListener;
import dev.odradek.broker.security.tls.TlsSettings;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests TLS connections, with JDK sockets as the clients.
@SuppressWarnings("NullAway.Init") // Each test starts the node that it needs.
class TlsConnectionsTest {
    private static final String SECRET = "secret";
    private static final String NAME = "t".repeat(1000);

    private final TestAuthority authority = new TestAuthority("CN=Authority");
    private final WorkerPool workers =
            new ThreadTasks(
                            Clock.system(),
                            (name, failure) -> {
                                throw new AssertionError(name, failure);
                            })
                    .pool("tls-handshake", 2);
    private final AtomicReference<String> principal = new AtomicReference<>();
    @TempDir private Path directory;
    private String host = "localhost";
    private TestNode node;

    private void start(String... ssl) {
        TlsEngines engines = engines(ssl);
        node =
                new TestNode(
                        NetworkConfigs.defaults(),
                        ConnectionLimits.NONE,
                        List.of(
                                new ListenerBinding(
                                        "SSL",
                                        "127.0.0.1",
                                        0,
                                        ListenerRole.BROKER,
                                        false,
                                        engines)),
                        new StubHandler<>(
                                Apis.METADATA,
                                (context, request, reply) -> {
                                    principal.set(context.connection().principal().toString());
                                    reply.send(new MetadataResponse().topics(echo(request)));
                                }));
    }

    private static List<MetadataResponse.MetadataResponseTopic> echo(MetadataRequest request) {
        List<MetadataResponse.MetadataResponseTopic> topics = new ArrayList<>();
        for (var topic : Objects.requireNonNull(request.topics())) {
            topics.add(new MetadataResponse.MetadataResponseTopic().name(topic.name()));
        }
        return topics;
    }

    private TlsEngines engines(String... ssl) {
        Map<String, String> all = new HashMap<>();
        all.put("process.roles", "broker,controller");
        all.put("node.id", "1");
        all.put("controller.quorum.voters", "1@localhost:9093");
        all.put("listeners", "SSL://localhost:9092,CONTROLLER://localhost:9093");
        all.put("security.inter.broker.protocol", "SSL");
        all.put("controller.listener.names", "CONTROLLER");
        all.put("listener.security.protocol.map", "SSL:SSL,CONTROLLER:PLAINTEXT");
        all.put("ssl.keystore.type", "PKCS12");
        all.put("ssl.keystore.password", SECRET);
        Instant now = Instant.now();
        all.put(
                "ssl.keystore.location",
                authority
                        .issue("CN=node1", now, now.plus(1, ChronoUnit.DAYS), host)
                        .write(directory.resolve("node.p12"), "PKCS12", SECRET)
                        .toString());
        all.put("ssl.truststore.type", "PKCS12");
        all.put("ssl.truststore.password", SECRET);
        all.put(
                "ssl.truststore.location",
                authority.writeTrust(directory.resolve("trust.p12"), "PKCS12", SECRET).toString());
        for (int i = 0; i < ssl.length; i += 2) {
            all.put(ssl[i], ssl[i + 1]);
        }
        return new TlsEngines(
                new TlsListener(
                        new TlsSettings(BrokerConfig.of(all), "SSL"),
                        new TlsCredentials.Use(true, true, true),
                        new RealDisk(),
                        Clock.system()),
                workers,
                Clock.system());
    }

    @AfterEach
    void closeAndCheckForLeaks() throws IOException {
        node.close();
        workers.close();
    }

    /// Creates a JDK client context.
    ///
    /// @param issued the client's key and certificate, or null for none
    private SSLContext client(TestAuthority.@Nullable Issued issued)
            throws GeneralSecurityException, IOException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        KeyStore own = KeyStore.getInstance("JKS");
        own.load(null, null);
        if (issued != null) {
            own.setKeyEntry(
                    "client", issued.key(), new char[0], new Certificate[] {issued.certificate()});
        }
        keys.init(own, new char[0]);
        KeyStore trusted = KeyStore.getInstance("JKS");
        trusted.load(null, null);
        trusted.setCertificateEntry("authority", authority.certificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private SSLSocket connect(SSLContext context, String... protocols) throws IOException {
        var socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket("127.0.0.1", node.server.port("SSL"));
        socket.setSoTimeout(10_000);
        if (protocols.length > 0) {
            socket.setEnabledProtocols(protocols);
        }
        return socket;
    }

    /// Requests metadata for topics with 1000-character names, and reads the response, which echoes
    /// the names.
    private static void roundTrip(Socket socket, int topics) throws IOException {
        var request = new MetadataRequest();
        request.topics(
                Stream.generate(() -> new MetadataRequest.MetadataRequestTopic().name(NAME))
                        .limit(topics)
                        .toList());
        socket.getOutputStream().write(RawClient.frame(Apis.METADATA, 9, 7, request));
        var in = new DataInputStream(socket.getInputStream());
        byte[] response = new byte[in.readInt()];
        in.readFully(response);
        assertThat(response.length).isGreaterThan(NAME.length() * topics);
        assertThat(Unpooled.wrappedBuffer(response).readInt()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void servesRequestsOfAllSizes(String protocol) throws Exception {
        start();
        try (SSLSocket socket = connect(client(null), protocol)) {
            for (int topics : new int[] {1, 100, 3_000, 3}) {
                roundTrip(socket, topics);
            }
            assertThat(socket.getSession().getProtocol()).isEqualTo(protocol);
        }
        assertThat(principal).hasValue("User:ANONYMOUS");
    }

    @Test
    void negotiatesOnlyEnabledProtocols() throws Exception {
        start("ssl.enabled.protocols", "TLSv1.2");
        try (SSLSocket socket = connect(client(null))) {
            roundTrip(socket, 500);
            assertThat(socket.getSession().getProtocol()).isEqualTo("TLSv1.2");
        }
    }

    @Test
    void usesJdkEngineWhenCipherSuitesAreConfigured() throws Exception {
        start("ssl.cipher.suites", "TLS_AES_128_GCM_SHA256");
        try (SSLSocket socket = connect(client(null))) {
            roundTrip(socket, 500);
            assertThat(socket.getSession().getCipherSuite()).isEqualTo("TLS_AES_128_GCM_SHA256");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void derivesPrincipalFromClientCertificate(String protocol) throws Exception {
        start(
                "ssl.client.auth", "required",
                "ssl.principal.mapping.rules", "RULE:^CN=(.*?),.*$/$1/L");
        SSLContext alice = client(authority.issue("CN=Alice,O=Odradek"));
        // The second connection resumes the session of the first.
        for (int i = 0; i < 2; i++) {
            try (SSLSocket socket = connect(alice, protocol)) {
                roundTrip(socket, 1);
            }
            assertThat(principal.getAndSet("")).isEqualTo("User:alice");
        }
        assertRejected(client(null), protocol);
        assertRejected(client(new TestAuthority("CN=Somebody").issue("CN=Alice,O=x")), protocol);
        assertRejected(client(authority.issue("O=nameless")), protocol);
        assertThat(principal).hasValue("");
        TestNode.await(
                "all failures are counted", () -> node.closed(CloseReason.AUTHENTICATION) == 3);
    }

    private void assertRejected(SSLContext context, String protocol) throws IOException {
        try (SSLSocket socket = connect(context, protocol)) {
            assertThatThrownBy(() -> roundTrip(socket, 1)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void clientCertificateIsOptionalWhenRequested() throws Exception {
        start("ssl.client.auth", "requested");
        try (SSLSocket socket = connect(client(null))) {
            roundTrip(socket, 1);
        }
        assertThat(principal).hasValue("User:ANONYMOUS");
    }

    @Test
    void plaintextAndGarbageCloseConnection() throws Exception {
        start();
        byte[] plaintext = RawClient.frame(Apis.API_VERSIONS, 0, 1, new ApiVersionsRequest());
        byte[] http = "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        // The first record of a ClientHello that declares a length of 16 MiB.
        byte[] oversizedHello = new byte[5 + 0x4000];
        System.arraycopy(new byte[] {0x16, 3, 1, 0x40, 0, 1, -1, -1, -1}, 0, oversizedHello, 0, 9);
        for (byte[] bytes : List.of(plaintext, http, oversizedHello)) {
            RawClient client = node.client("SSL");
            client.send(bytes);
            assertThat(client.endsWithin(1_000)).isTrue();
        }
        TestNode.await(
                "all failures are counted", () -> node.closed(CloseReason.AUTHENTICATION) == 3);
    }

    @Test
    void closeNotifyOfPeerClosesConnectionWithoutFin() throws Exception {
        start();
        Instant now = Instant.now();
        SSLContext peer =
                client(authority.issue("CN=peer", now, now.plus(1, ChronoUnit.DAYS), host));
        var peers = node.server.peers(engines());
        var recorded = new RecordingPeerEvents();
        try (var listening = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            var address = new PeerAddress("127.0.0.1", listening.getLocalPort());
            var _ = peers.connect(address, peers.loops().getLast(), recorded);
            try (Socket tcp = listening.accept()) {
                var withoutFin =
                        new Socket() {
                            @Override
                            public boolean isConnected() {
                                return true;
                            }

                            @Override
                            public InputStream getInputStream() throws IOException {
                                return tcp.getInputStream();
                            }

                            @Override
                            public OutputStream getOutputStream() throws IOException {
                                return tcp.getOutputStream();
                            }

                            @Override
                            public void shutdownOutput() {}
                        };
                var tls = (SSLSocket) peer.getSocketFactory().createSocket(withoutFin, null, true);
                tls.startHandshake();
                tls.shutdownOutput();

                TestNode.await(
                        "the disconnect is reported", () -> recorded.events.contains("RESET"));
            }
        }
    }

    private static final class RecordingPeerEvents implements PeerEvents {
        final List<String> events = new CopyOnWriteArrayList<>();

        @Override
        public void onOpen() {
            events.add("open");
        }

        @Override
        public void onFrame(ByteBuf frame) {
            events.add("frame " + frame.getInt(frame.readerIndex()));
        }

        @Override
        public void onHandshakeFailed(String reason) {
            events.add("rejected");
        }

        @Override
        public void onClosed(DisconnectCause cause) {
            events.add(cause.toString());
        }
    }

    private RecordingPeerEvents sendToPeer(TlsEngines engines, String host) {
        var peers = node.server.peers(engines);
        TaskQueue loop = peers.loops().getLast();
        var recorded = new RecordingPeerEvents();
        var connection =
                peers.connect(new PeerAddress(host, node.server.port("SSL")), loop, recorded);
        byte[] request = RawClient.frame(Apis.API_VERSIONS, 0, 5, new ApiVersionsRequest());
        loop.execute(() -> connection.send(Unpooled.wrappedBuffer(request, 4, request.length - 4)));
        TestNode.await(
                "a response or a disconnect follows " + recorded.events,
                () -> recorded.events.stream().anyMatch(each -> each.matches("frame.*|RESET")));
        loop.execute(connection::close);
        return recorded;
    }

    @Test
    void nodesConnectWithHostnameVerification() {
        start("ssl.client.auth", "required");

        assertThat(sendToPeer(engines(), "localhost").events).containsExactly("open", "frame 5");
        assertThat(sendToPeer(engines(), "127.0.0.1").events).containsExactly("open", "frame 5");
    }

    @Test
    void rejectsPeerWithMismatchedHostname() {
        host = "elsewhere.example";
        start();

        TlsEngines engines = engines();
        // A failure with BoringSSL is not reported, because the JDK's engine may succeed.
        assertThat(sendToPeer(engines, "localhost").events)
                .endsWith("RESET")
                .doesNotContain("frame 5");
        assertThat(sendToPeer(engines, "localhost").events)
                .containsExactly("open", "rejected", "RESET");
        TlsEngines withoutHostnameCheck = engines("ssl.endpoint.identification.algorithm", "");
        assertThat(sendToPeer(withoutHostnameCheck, "localhost").events)
                .containsExactly("open", "frame 5");
    }
}
