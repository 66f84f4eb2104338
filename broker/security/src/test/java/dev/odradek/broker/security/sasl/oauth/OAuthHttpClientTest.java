package dev.odradek.broker.security.sasl.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsExchange;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.security.sasl.SaslNode;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.tls.TestAuthority;
import dev.odradek.broker.security.tls.TestHttps;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests redirects, timeouts and TLS in requests to an OAuth provider.
class OAuthHttpClientTest {
    private static final String PASSWORD = "secret";
    private static final Map<String, String> CREDENTIALS = Map.of("Authorization", "Basic abc");

    private final TestAuthority authority = new TestAuthority("CN=private");
    private final List<HttpServer> servers = new ArrayList<>();
    private final Map<String, String> settings = new HashMap<>();
    private final Map<String, String> options = new HashMap<>();
    @TempDir private Path directory;

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
        System.clearProperty(SaslNode.ALLOWED_URLS);
    }

    /// `/<status>?<location>` redirects, `/loop` redirects to itself, and `/echo` describes the
    /// request.
    private static void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath().substring(1);
            String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            if (!path.equals("echo")) {
                boolean loops = path.equals("loop");
                exchange.getResponseHeaders()
                        .set("Location", loops ? "loop" : exchange.getRequestURI().getQuery());
                exchange.sendResponseHeaders(loops ? 302 : Integer.parseInt(path), -1);
                return;
            }
            String text =
                    exchange instanceof HttpsExchange secure
                            ? describe(secure.getSSLSession())
                            : "%s [%s] %s"
                                    .formatted(
                                            exchange.getRequestMethod(),
                                            form,
                                            exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(text.getBytes(UTF_8));
        }
    }

    private static String describe(SSLSession session) {
        String client;
        try {
            client = session.getPeerPrincipal().getName();
        } catch (SSLException _) {
            client = "anonymous";
        }
        return client + " " + session.getProtocol() + " " + session.getCipherSuite();
    }

    private int start(HttpServer server) throws IOException {
        servers.add(server);
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", OAuthHttpClientTest::respond);
        server.start();
        return server.getAddress().getPort();
    }

    @Test
    void errorsOmitTheSecretsOfAUrl() throws IOException {
        String server = http();
        URI url = URI.create(server.replace("//", "//user:hush@") + "/401?client_secret=hush");
        var resource =
                new OAuthResource(url, new RealDisk(), new OAuthHttpClient(10_000, 10_000, null));

        assertThat(resource.toString()).doesNotContain("hush");
        assertThatThrownBy(resource::get)
                .hasMessageContaining("status 401")
                .hasMessageNotContaining("hush");

        String malformed = "https://user:hush/1@127.0.0.1";
        System.setProperty(SaslNode.ALLOWED_URLS, malformed);
        assertThatThrownBy(() -> OAuthResource.allowedUrl("a.url", malformed))
                .hasMessageContaining("percent-encode")
                .hasMessageNotContaining("hush");
    }

    private String http() throws IOException {
        return "http://127.0.0.1:" + start(HttpServer.create());
    }

    private String https() throws Exception {
        return https(authority.issue("CN=issuer"));
    }

    private String https(TestAuthority.Issued certificate) throws Exception {
        var server = TestHttps.server(certificate, authority, tls -> tls.setWantClientAuth(true));
        return "https://localhost:" + start(server);
    }

    private Path trustStore() {
        return authority.writeTrust(directory.resolve("trust.jks"), "JKS", PASSWORD);
    }

    private void trustInline(TestAuthority trusted) {
        options.put("ssl.truststore.type", "PEM");
        options.put("ssl.truststore.certificates", trusted.pem());
    }

    private OAuthResource resource(String url) {
        System.setProperty(SaslNode.ALLOWED_URLS, url);
        return new OAuthSetup(
                        SaslNode.config(settings),
                        SaslNode.LISTENER,
                        List.of(new JaasEntry(JaasEntry.Module.OAUTHBEARER, options)),
                        new RealDisk(),
                        Clock.system(),
                        new SimTasks(new SimClock(), new Random(1)).queue("issuer-keys", 1))
                .resource("setting", url);
    }

    @ParameterizedTest
    @CsvSource({"301, GET []", "302, GET []", "303, GET []", "307, POST [a=b]", "308, POST [a=b]"})
    void followsRedirects(int status, String request) throws Exception {
        OAuthResource resource = resource(http() + "/" + status + "?echo");

        assertThat(resource.get()).isEqualTo("GET [] null");
        assertThat(resource.post(CREDENTIALS, "a=b")).isEqualTo(request + " Basic abc");
    }

    @Test
    void doesNotSendCredentialsToAnotherServer() throws Exception {
        assertThat(resource(http() + "/302?" + http() + "/echo").post(CREDENTIALS, "a=b"))
                .isEqualTo("GET [] null");

        OAuthResource repeating = resource(http() + "/307?" + http() + "/echo");
        assertThat(repeating.get()).isEqualTo("GET [] null");
        assertThatThrownBy(() -> repeating.post(Map.of(), "client_assertion=abc"))
                .hasMessageContaining("credentials are not sent to another host or port");
    }

    @Test
    void rejectsEndlessRedirectsAndOtherSchemes() throws Exception {
        trustInline(authority);
        String plain = http();

        assertThatThrownBy(resource(plain + "/loop")::get).hasMessageContaining("more than 20");
        assertThatThrownBy(resource(plain + "/302?" + directory.toUri())::get)
                .hasMessageContaining("same scheme");
        assertThatThrownBy(resource(https() + "/302?" + plain + "/echo")::get)
                .hasMessageContaining("same scheme");
    }

    @Test
    void waitsForSilentProviderWithConfiguredTimeouts() throws Exception {
        settings.put("sasl.login.connect.timeout.ms", "70000");
        settings.put("sasl.login.read.timeout.ms", "7");

        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var sockets = new TimeoutRecorder()) {
            assertThatThrownBy(resource("https://127.0.0.1:" + silent.getLocalPort())::get)
                    .isInstanceOf(SocketTimeoutException.class);

            assertThat(sockets.connectTimeoutsMs).containsExactly(70_000);
            assertThat(sockets.readTimeoutsMs).containsExactly(7);
        }
    }

    @Test
    void trustsCaFromJaasOptions() throws Exception {
        String url = https() + "/302?echo";
        options.put("ssl.truststore.location", trustStore().toString());
        options.put("ssl.truststore.password", PASSWORD);
        assertThat(resource(url).get()).startsWith("anonymous TLSv1.3");

        options.clear();
        options.put("ssl.truststore.type", "PEM");
        options.put(
                "ssl.truststore.location",
                Files.writeString(directory.resolve("ca.pem"), authority.pem()).toString());
        assertThat(resource(url).get()).startsWith("anonymous");
    }

    @Test
    void rejectsOtherCasAndHostNames() throws Exception {
        String url = https() + "/echo";
        trustInline(new TestAuthority("CN=other"));
        assertThatThrownBy(resource(url)::get).isInstanceOf(SSLException.class);

        trustInline(authority);
        Instant now = Instant.now();
        var elsewhere =
                authority.issue(
                        "CN=issuer", now.minusSeconds(3600), now.plusSeconds(3600), "elsewhere");
        assertThatThrownBy(resource(https(elsewhere) + "/echo")::get)
                .isInstanceOf(IOException.class)
                .hasMessageMatching("(?s).*(hostname|subject alternative).*");
    }

    @Test
    void doesNotUseListenerTruststore() throws Exception {
        settings.put("ssl.truststore.location", trustStore().toString());
        settings.put(SaslNode.PREFIX + "ssl.truststore.location", trustStore().toString());
        options.put("ssl.protocol", "TLSv1.3");

        assertThatThrownBy(resource(https() + "/echo")::get).isInstanceOf(SSLException.class);
    }

    @Test
    void appliesClientCertificateProtocolAndCipherSuite() throws Exception {
        String suite = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
        trustInline(authority);
        Path keys = authority.issue("CN=node").write(directory.resolve("node"), "JKS", PASSWORD);
        options.put("ssl.keystore.location", keys.toString());
        options.put("ssl.keystore.password", PASSWORD);
        options.put("ssl.enabled.protocols", "TLSv1.2");
        options.put("ssl.cipher.suites", suite);

        assertThat(resource(https() + "/echo").get()).isEqualTo("CN=node TLSv1.2 " + suite);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void usesDefaultVersionsOfProtocolIfNoneAreListed(String protocol) throws Exception {
        trustInline(authority);
        options.put("ssl.enabled.protocols", "");
        options.put("ssl.protocol", protocol);

        assertThat(resource(https() + "/echo").get()).startsWith("anonymous " + protocol);
    }

    @Test
    void refusesToStartWithUnreadableStore() throws Exception {
        String url = https();
        options.put("ssl.truststore.location", directory.resolve("missing").toString());

        assertThatThrownBy(() -> resource(url))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll("JAAS option", "ssl.truststore.location", "missing");
    }
}
