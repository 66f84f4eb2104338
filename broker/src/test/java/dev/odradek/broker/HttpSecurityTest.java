package dev.odradek.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.net.AuthenticationLog;
import dev.odradek.broker.security.tls.TestAuthority;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterableConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Base64;
import java.util.logging.Level;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.example.UserPrincipals;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the HTTP port of a node whose CLIENTS listener authenticates its clients.
class HttpSecurityTest {
    private static final String SECRET = "secret";
    private static final String TOPICS = "/console/api/topics";
    private static final String TLS_PROXY = "X-Forwarded-Proto: https";
    private static final SocketFactory PLAIN = SocketFactory.getDefault();

    private final TestAuthority authority = new TestAuthority("CN=ca");
    private final CapturedLog log = new CapturedLog(AuthenticationLog.class.getName(), Level.INFO);
    private Path root;
    private RunningNode node;
    private int port;

    private record Response(String text) {
        int status() {
            return Integer.parseInt(text.split(" ", 3)[1]);
        }

        /// Returns the `Cookie` request header that continues the session.
        String cookie() {
            assertThat(text).startsWith("HTTP/1.1 200");
            return "Cookie: " + text.split("Set-Cookie: ", 2)[1].split(";", 2)[0];
        }
    }

    @BeforeEach
    void configure(@TempDir Path directory) throws IOException {
        root = directory;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Path trusted = authority.writeTrust(root.resolve("trust.jks"), "JKS", SECRET);
        String modules = "org.apache.kafka.common.security.";
        node =
                new RunningNode(root)
                        .with(
                                "listeners",
                                "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0,"
                                        + "CONTROLLER://127.0.0.1:0")
                        .with("odradek.http.port", Integer.toString(port))
                        .with("ssl.keystore.location", root.resolve("node.jks").toString())
                        .with("ssl.keystore.password", SECRET)
                        .with("ssl.truststore.location", trusted.toString())
                        .with("ssl.truststore.password", SECRET)
                        .with("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256")
                        .with(
                                "listener.name.clients.plain.sasl.jaas.config",
                                modules + "plain.PlainLoginModule required user_alice=secret;")
                        .with(
                                "listener.name.clients.scram-sha-256.sasl.jaas.config",
                                modules + "scram.ScramLoginModule required;")
                        .with(
                                "authorizer.class.name",
                                "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                        .with("super.users", "User:alice;User:bob;User:CN=carol;User:ANONYMOUS")
                        .with("connection.failed.authentication.delay.ms", "1");
        newCertificate();
    }

    @AfterEach
    void stop() throws IOException {
        log.close();
        node.close();
    }

    private Certificate newCertificate() {
        var issued = authority.issue("CN=node");
        issued.write(root.resolve("node.jks"), "JKS", SECRET);
        return issued.certificate();
    }

    private void start(String protocol) throws Exception {
        node.with(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,WEB:SSL,CLIENTS:" + protocol);
        node.format().start();
        RunningCluster.await(
                "health checks succeed without TLS",
                () -> {
                    try {
                        return get(PLAIN, "/health/ready").status() == 200;
                    } catch (IOException _) {
                        return false;
                    }
                });
    }

    /// @param subject the subject of the client certificate, or null for no certificate
    private SocketFactory https(@Nullable String subject) throws Exception {
        var store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("ca", authority.certificate());
        if (subject != null) {
            var own = authority.issue(subject);
            store.setKeyEntry(
                    "own", own.key(), SECRET.toCharArray(), new Certificate[] {own.certificate()});
        }
        var keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, SECRET.toCharArray());
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    private Response send(SocketFactory sockets, String line, String body, String... headers)
            throws IOException {
        var request = new StringBuilder(line).append(" HTTP/1.1\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        request.append(
                """
                Host: localhost\r
                Connection: close\r
                Content-Type: application/json\r
                X-Odradek-Console: 1\r
                Content-Length: %d\r
                \r
                %s\
                """
                        .formatted(body.length(), body.replace('\'', '"')));
        try (Socket socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.toString().getBytes(UTF_8));
            return new Response(new String(socket.getInputStream().readAllBytes(), UTF_8));
        }
    }

    private Response get(SocketFactory sockets, String path, String... headers) throws IOException {
        return send(sockets, "GET " + path, "", headers);
    }

    private Response logIn(SocketFactory sockets, String user, String password, String... headers)
            throws IOException {
        String body = "{'user':'" + user + "','password':'" + password + "'}";
        return send(sockets, "POST /console/api/login", body, headers);
    }

    private static String basic(String user, String password) {
        return "Authorization: Basic "
                + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
    }

    @Test
    void servesHttpsWithItsOwnReloadedCertificate() throws Exception {
        node.with("odradek.http.tls.listener", "web");
        start("SASL_SSL");
        SocketFactory https = https(null);

        Response login = logIn(https, "alice", SECRET);
        assertThat(login.text()).contains("; Secure");
        assertThat(get(https, TOPICS, login.cookie()).status()).isEqualTo(200);
        assertThat(get(https, "/metrics", basic("alice", SECRET)).text())
                .contains("jvm_memory_used_bytes")
                .endsWith("\r\n0\r\n\r\n");
        assertThat(get(https, "/health/live").status()).isEqualTo(200);
        assertThat(get(PLAIN, TOPICS, login.cookie(), TLS_PROXY).status()).isEqualTo(403);
        assertThat(get(PLAIN, "/metrics").status()).isEqualTo(403);

        String large = "{'name':'t'" + " ".repeat(500_000) + "}";
        assertThat(send(https, "POST /console/api/topics/create", large, login.cookie()).status())
                .isEqualTo(200);
        String twoRequests = "GET /health/live HTTP/1.1\r\n\r\nGET /health/ready";
        assertThat(send(https, twoRequests, "").text()).containsSubsequence("live\n", "ready\n");

        Certificate renewed = newCertificate();
        RunningCluster.await(
                "the new certificate is served",
                () -> {
                    try (var socket = (SSLSocket) https(null).createSocket("127.0.0.1", port)) {
                        socket.setSoTimeout(60_000);
                        return socket.getSession().getPeerCertificates()[0].equals(renewed);
                    }
                });
    }

    @Test
    void passwordsOfTlsListenerRequireTls() throws Exception {
        start("SASL_SSL");

        assertThat(logIn(PLAIN, "alice", SECRET).status()).isEqualTo(403);
        assertThat(get(PLAIN, "/metrics", basic("alice", SECRET)).status()).isEqualTo(403);
        assertThat(get(PLAIN, "/console/api/me").text()).contains("The listener requires TLS");

        Response login = logIn(PLAIN, "alice", SECRET, TLS_PROXY);
        assertThat(login.text()).contains("; Secure");
        assertThat(get(PLAIN, TOPICS, login.cookie(), TLS_PROXY).status()).isEqualTo(200);
        assertThat(get(PLAIN, TOPICS, login.cookie()).status()).isEqualTo(401);
    }

    @Test
    void rejectsPlaintextClientBehindHttpsProxy() throws Exception {
        node.with("odradek.http.tls.listener", "web");
        start("SASL_SSL");
        SocketFactory proxy = https(null);

        assertThat(logIn(proxy, "alice", SECRET, TLS_PROXY).status()).isEqualTo(200);
        assertThat(logIn(proxy, "alice", SECRET, "X-Forwarded-Proto: http").status())
                .isEqualTo(403);
    }

    @Test
    void appliesDynamicallyRequiredClientAuthentication() throws Exception {
        node.with("authorizer.class.name", "");
        start("SSL");
        assertThat(get(PLAIN, TOPICS).status()).isEqualTo(200);

        var broker =
                new AlterConfigsResource()
                        .resourceType(ConfigResource.Type.BROKER.code())
                        .resourceName("1");
        broker.configs().add(new AlterableConfig().name("ssl.client.auth").value("required"));
        var request = new IncrementalAlterConfigsRequest();
        request.resources().add(broker);
        var result = node.call(Apis.INCREMENTAL_ALTER_CONFIGS, 1, request).responses().getFirst();
        assertThat(result.errorCode()).as("%s", result.errorMessage()).isZero();

        RunningCluster.await("a login is required", () -> get(PLAIN, TOPICS).status() == 401);
    }

    @Test
    void principalBuilderOfTlsListenerDoesNotApplyToProxiedClients() throws Exception {
        node.with(
                        "listeners",
                        "CLIENTS://127.0.0.1:0,PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0")
                .with("principal.builder.class", UserPrincipals.ByAddress.class.getName())
                .with("super.users", "Guest:127.0.0.1")
                .with("odradek.http.tls.listener", "CLIENTS");
        start("SSL");

        assertThat(get(https(null), "/metrics").status()).isEqualTo(200);
        assertThat(get(https(null), "/metrics", TLS_PROXY).status()).isEqualTo(403);
    }

    @Test
    void passwordsOfMutualTlsListenerRequireItsHandshake() throws Exception {
        node.with("listener.name.clients.ssl.client.auth", "required")
                .with("odradek.http.tls.listener", "CLIENTS");
        start("SASL_SSL");
        SocketFactory carol = https("CN=carol");

        assertThat(logIn(carol, "alice", SECRET).status()).isEqualTo(200);
        assertThat(get(carol, TOPICS).status()).as("certificate alone").isEqualTo(401);
        assertThat(logIn(carol, "alice", SECRET, TLS_PROXY).status()).isEqualTo(403);

        log.lines().clear();
        assertThatThrownBy(() -> logIn(https(null), "alice", SECRET))
                .isInstanceOf(IOException.class);
        RunningCluster.await("the handshake is logged", () -> !log.lines().isEmpty());
        assertThat(log.lines()).singleElement().asString().contains("on listener http (");
    }

    @Test
    void rejectsCertificateVerifiedByOtherListenersTlsSettings() throws Exception {
        node.with("listener.name.clients.ssl.client.auth", "required")
                .with("listener.name.web.ssl.client.auth", "required")
                .with("odradek.http.tls.listener", "WEB");
        start("SASL_SSL");
        SocketFactory carol = https("CN=carol");

        assertThat(logIn(carol, "alice", SECRET).status()).isEqualTo(403);
        assertThat(get(carol, "/metrics", basic("alice", SECRET)).status()).isEqualTo(403);
    }

    @Test
    void certificateIdentifiesClientOfSslListener() throws Exception {
        node.with("ssl.client.auth", "required").with("odradek.http.tls.listener", "CLIENTS");
        start("SSL");
        SocketFactory carol = https("CN=carol");

        assertThat(get(carol, "/console/api/me").text()).contains("\"user\":\"User:CN=carol\"");
        assertThat(get(carol, "/metrics").status()).isEqualTo(200);
        assertThat(get(https("CN=eve"), "/metrics").status()).isEqualTo(403);
        assertThat(get(carol, TOPICS, "Via: 1.1 proxy").status()).isEqualTo(401);
    }

    @Test
    void sessionExpiresWhenPasswordChangesOrUserIsDeleted() throws Exception {
        start("SASL_PLAINTEXT");
        String alice = logIn(PLAIN, "alice", SECRET).cookie();
        String bob = "{'name':'bob','mechanism':'SCRAM-SHA-256'";

        send(PLAIN, "POST /console/api/users/set", bob + ",'password':'old'}", alice);
        String first = awaitSession("bob", "old");
        assertThat(logIn(PLAIN, "bob", "old", "X-Forwarded-Proto: http").status())
                .as("a SCRAM password that crossed the network unencrypted")
                .isEqualTo(401);

        send(PLAIN, "POST /console/api/users/set", bob + ",'password':'new'}", alice);
        String second = awaitSession("bob", "new");
        assertThat(get(PLAIN, TOPICS, first).status()).isEqualTo(401);

        send(PLAIN, "POST /console/api/users/delete", bob + "}", alice);
        RunningCluster.await("bob is deleted", () -> logIn(PLAIN, "bob", "new").status() == 401);
        assertThat(get(PLAIN, TOPICS, second).status()).isEqualTo(401);
        assertThat(get(PLAIN, TOPICS, alice).status()).isEqualTo(200);
    }

    private String awaitSession(String user, String password) throws Exception {
        RunningCluster.await(
                "the password is set", () -> logIn(PLAIN, user, password).status() == 200);
        String cookie = logIn(PLAIN, user, password).cookie();
        assertThat(get(PLAIN, TOPICS, cookie).status()).isEqualTo(200);
        return cookie;
    }

    @Test
    void logsAndCountsEachFailedAuthentication() throws Exception {
        node.with("odradek.http.trusted.proxies", "127.0.0.0/8");
        start("SASL_PLAINTEXT");

        logIn(PLAIN, "alice", "guess");
        get(PLAIN, "/metrics", basic("x\ny", "guess"), "X-Forwarded-For: 192.0.2.1");
        get(PLAIN, "/metrics", "Authorization: Bearer guess");

        assertThat(log.lines()).hasSize(3).noneMatch(line -> line.contains("guess"));
        assertThat(log.lines().get(0))
                .startsWith("Failed authentication with /127.0.0.1 ")
                .contains("user \"alice\"");
        assertThat(log.lines().get(1))
                .startsWith("Failed authentication with /192.0.2.1 ")
                .doesNotContain("\n");
        assertThat(get(PLAIN, "/metrics").text())
                .contains(
                        "failed_authentication_total{listener=\"http\",networkProcessor=\"0\"} 3");
    }

    @ParameterizedTest
    @CsvSource({"SASL_PLAINTEXT, auto, 401", "SASL_PLAINTEXT, true, 200", "PLAINTEXT, false, 401"})
    void anonymousConsoleDependsOnTheListeners(String protocol, String anonymous, int status)
            throws Exception {
        node.with("authorizer.class.name", "").with("odradek.http.console.anonymous", anonymous);
        start(protocol);

        assertThat(get(PLAIN, TOPICS).status()).isEqualTo(status);
        assertThat(get(PLAIN, "/metrics").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "odradek.http.tls.listener, PLAINTEXT",
        "odradek.http.tls.listener, NONE",
        "odradek.http.trusted.proxies, proxy.example.com",
        "odradek.http.trusted.proxies, 10.0.0.0/33",
        "odradek.http.trusted.proxies, 10.0.0.0/",
        "odradek.http.console.anonymous, maybe",
    })
    void refusesToStartWithAnInvalidSetting(String name, String value) {
        node.with(name, value);

        assertThatThrownBy(() -> start("SSL"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(name);
    }
}
