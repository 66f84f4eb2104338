package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.net.RawClient;
import dev.odradek.broker.replica.usage.UsageTag;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeLogDirsRequest;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import java.io.IOException;
import java.security.cert.Certificate;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import org.example.UserPrincipals;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the HTTP port of a node whose CLIENTS listener authenticates its clients.
class HttpSecurityTest extends SecuredNodeFixture {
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

        update("ssl.client.auth", "required");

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
        assertThat(get(carol, ME).text()).contains("\"canLogOut\":false");
        assertThat(get(carol, ME, "Via: 1.1 proxy").text())
                .contains("\"loginMethods\":[]", "does not pass through a proxy");
    }

    @Test
    void principalRulesApplyToClientCertificate() throws Exception {
        node.with("ssl.client.auth", "required")
                .with("ssl.principal.mapping.rules", "RULE:^CN=(.*),OU=ops$/$1/L")
                .with("odradek.http.tls.listener", "CLIENTS");
        start("SSL");

        assertThat(get(https("CN=Alice,OU=ops"), ME).text()).contains("\"user\":\"User:alice\"");
        assertThat(get(https("CN=alice,OU=shop"), ME).text())
                .contains("\"loginNeeded\":true", "principal rules reject");
    }

    @Test
    void loginPageExplainsHowToUseClientCertificates() throws Exception {
        node.with("ssl.client.auth", "required");
        start("SSL");

        assertThat(get(PLAIN, ME).text())
                .contains(
                        "\"loginMethods\":[]",
                        "odradek.http.tls.listener",
                        "odradek.http.console.delegation.tokens=true")
                .doesNotContain("everyone");
    }

    @Test
    void loginPageExplainsOptionalClientCertificates() throws Exception {
        node.with("ssl.client.auth", "requested").with("odradek.http.tls.listener", "clients");
        start("SSL");

        assertThat(get(https(null), ME).text()).contains("import one into the browser");
        assertThat(get(https("CN=carol"), ME).text()).contains("User:CN=carol");
    }

    @Test
    void trafficInDescribeLogDirsRequiresDescribeOnTheCluster() throws Exception {
        node.with("ssl.client.auth", "required");
        start("SSL");

        assertThat(describeUsage("CN=carol").unknownTaggedFields()).hasSize(1);
        DescribeLogDirsResponse denied = describeUsage("CN=eve");
        assertThat(denied.errorCode()).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code());
        assertThat(denied.unknownTaggedFields()).isEmpty();
    }

    private DescribeLogDirsResponse describeUsage(String subject) throws Exception {
        var request =
                new DescribeLogDirsRequest()
                        .unknownTaggedFields(UsageTag.request(UsageTag.Scope.TOPICS));
        try (var client = new RawClient(https(subject), node.port("CLIENTS"))) {
            client.send(Apis.DESCRIBE_LOG_DIRS, 4, 1, request);
            return client.receive(Apis.DESCRIBE_LOG_DIRS, 4, 1);
        }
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
        "odradek.http.console.delegation.tokens, true",
    })
    void refusesToStartWithAnInvalidSetting(String name, String value) {
        node.with(name, value);

        assertThatThrownBy(() -> start("SSL"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(name);
    }
}
