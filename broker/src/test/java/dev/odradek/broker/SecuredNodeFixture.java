package dev.odradek.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.net.AuthenticationLog;
import dev.odradek.broker.security.tls.TestAuthority;
import dev.odradek.metadata.ConfigResource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Base64;
import java.util.logging.Level;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// A node whose CLIENTS listener can authenticate its clients, and a client of its HTTP port.
abstract class SecuredNodeFixture {
    static final String SECRET = "secret";
    static final String TOPICS = "/console/api/topics";
    static final String ME = "/console/api/me";
    static final String TLS_PROXY = "X-Forwarded-Proto: https";
    static final SocketFactory PLAIN = SocketFactory.getDefault();

    final TestAuthority authority = new TestAuthority("CN=ca");
    final CapturedLog log = new CapturedLog(AuthenticationLog.class.getName(), Level.INFO);
    private Path root;
    RunningNode node;
    int port;

    record Response(String text) {
        int status() {
            assertThat(text).startsWith("HTTP/");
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
        port = ReservedPorts.next();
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

    Certificate newCertificate() {
        var issued = authority.issue("CN=node");
        issued.write(root.resolve("node.jks"), "JKS", SECRET);
        return issued.certificate();
    }

    void start(String protocol) throws Exception {
        node.with(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,WEB:SSL,CLIENTS:" + protocol);
        node.format().start();
        awaitReady();
    }

    void awaitReady() throws Exception {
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
    SocketFactory https(@Nullable String subject) throws Exception {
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

    Response send(SocketFactory sockets, String line, String body, String... headers)
            throws IOException {
        var request = new StringBuilder(line).append(" HTTP/1.1\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        if (Stream.of(headers).noneMatch(header -> header.startsWith("Host:"))) {
            request.append("Host: localhost\r\n");
        }
        request.append(
                """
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

    Response get(SocketFactory sockets, String path, String... headers) throws IOException {
        return send(sockets, "GET " + path, "", headers);
    }

    Response logIn(SocketFactory sockets, String user, String password, String... headers)
            throws IOException {
        return postLogin(sockets, "{'user':'" + user + "','password':'" + password + "'}", headers);
    }

    Response postLogin(SocketFactory sockets, String body, String... headers) throws IOException {
        return send(sockets, "POST /console/api/login", body, headers);
    }

    static String basic(String user, String password) {
        return "Authorization: Basic "
                + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
    }

    /// Changes a setting of the running broker.
    void update(String name, String value) throws IOException {
        node.alterConfig(ConfigResource.Type.BROKER, "1", name, value);
    }
}
