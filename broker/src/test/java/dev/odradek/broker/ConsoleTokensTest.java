package dev.odradek.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.net.RawClient;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateDelegationTokenRequest;
import dev.odradek.wire.message.CreateDelegationTokenResponse;
import dev.odradek.wire.message.ExpireDelegationTokenRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Executors;
import org.example.OpaqueTokens;
import org.junit.jupiter.api.Test;

/// Tests logins with OAuth tokens and with delegation tokens. `ConsoleLoginIT` uses signed tokens.
class ConsoleTokensTest extends SecuredNodeFixture {
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.";
    private static final long HOUR_MS = 3_600_000;

    private void startOAuth(String protocol) throws Exception {
        startOAuth(
                protocol,
                OAUTH + "internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler",
                " unsecuredValidatorAllowableClockSkewMs=\"60000\"");
    }

    private void startOAuth(String protocol, String handler, String jaasOptions) throws Exception {
        String prefix = "listener.name.clients.oauthbearer.sasl.";
        node.with("sasl.enabled.mechanisms", "OAUTHBEARER")
                .with(
                        prefix + "jaas.config",
                        OAUTH + "OAuthBearerLoginModule required" + jaasOptions + ";")
                .with(prefix + "server.callback.handler.class", handler)
                .with("super.users", "User:alice");
        start(protocol);
    }

    /// Returns an unsigned token, as large as one that lists many groups.
    private static String jwt(String subject, long lifetimeMs) {
        String claims =
                "{\"sub\":\"%s\",\"exp\":%d,\"groups\":\"%s\"}"
                        .formatted(
                                subject,
                                (System.currentTimeMillis() + lifetimeMs) / 1000,
                                "g".repeat(8_000));
        var base64 = Base64.getUrlEncoder().withoutPadding();
        return base64.encodeToString("{\"alg\":\"none\"}".getBytes(UTF_8))
                + "."
                + base64.encodeToString(claims.getBytes(UTF_8))
                + ".";
    }

    private static String bearer(String token) {
        return "Authorization: Bearer " + token;
    }

    private Response paste(String token, String... headers) throws IOException {
        return postLogin(PLAIN, "{'token':'" + token + "'}", headers);
    }

    @Test
    void bearerTokenIdentifiesTheUser() throws Exception {
        startOAuth("SASL_PLAINTEXT");
        String alice = bearer(jwt("alice", HOUR_MS));
        String eve = bearer(jwt("eve", HOUR_MS));
        String create = "POST /console/api/topics/create";

        assertThat(get(PLAIN, ME).text()).contains("\"loginMethods\":[\"oauthToken\"]");
        assertThat(get(PLAIN, ME, alice).text()).contains("User:alice", "\"canLogOut\":false");
        assertThat(send(PLAIN, create, "{'name':'t'}", eve).status()).isEqualTo(403);
        assertThat(send(PLAIN, create, "{'name':'t'" + " ".repeat(100_000) + "}", alice).status())
                .isEqualTo(200);
        assertThat(get(PLAIN, TOPICS, alice, "Sec-Fetch-Site: cross-site").status()).isEqualTo(403);

        assertThat(get(PLAIN, "/metrics", alice).text()).contains("jvm_memory_used_bytes");
        assertThat(get(PLAIN, "/metrics", eve).status()).isEqualTo(403);
        assertThat(get(PLAIN, "/metrics").text()).contains(" 401 ", "WWW-Authenticate: Bearer");
    }

    @Test
    void rejectsAndLogsInvalidTokens() throws Exception {
        startOAuth("SASL_PLAINTEXT");
        String valid = jwt("alice", HOUR_MS);
        List<String> invalid =
                List.of("guess", valid + "c2ln", jwt("alice", -HOUR_MS), jwt("alice", -10_000));

        for (String token : invalid) {
            assertThat(paste(token).status()).isEqualTo(401);
            assertThat(get(PLAIN, "/metrics", bearer(token)).status()).isEqualTo(401);
            assertThat(get(PLAIN, ME, bearer(token)).text())
                    .contains("\"loginNeeded\":true", "The Authorization header was rejected");
        }
        assertThat(paste(valid + "\\u0001extension=1").status()).isEqualTo(401);

        assertThat(log.lines())
                .hasSize(3 * invalid.size() + 1)
                .allMatch(line -> line.contains("OAuth token; CLIENTS: "))
                .noneMatch(line -> invalid.stream().anyMatch(line::contains));
    }

    @Test
    void customHandlerVerifiesEachTokenOnce() throws Exception {
        startOAuth("SASL_PLAINTEXT", OpaqueTokens.class.getName(), "");

        assertThat(get(PLAIN, ME, bearer("alice-1")).text()).contains("User:alice");
        assertThat(get(PLAIN, TOPICS, bearer("alice-1")).status()).isEqualTo(200);
        assertThat(get(PLAIN, ME, paste("alice-2").cookie()).text()).contains("User:alice");

        assertThat(paste("alice-2").status()).isEqualTo(401);
        assertThat(paste(OpaqueTokens.FAILING).text())
                .contains(" 401 ")
                .doesNotContain(OpaqueTokens.FAILURE);
        assertThat(log.lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("invalid_token"),
                        line -> assertThat(line).contains(OpaqueTokens.FAILURE));
    }

    /// Each start creates a class loader for plug-ins, but Kafka's SASL provider is registered only
    /// once.
    @Test
    void customHandlerWorksInSecondNodeOfTheProcess() throws Exception {
        startOAuth("SASL_PLAINTEXT", OpaqueTokens.class.getName(), "");
        node.stop();
        node.start();
        awaitReady();

        assertThat(get(PLAIN, ME, bearer("alice-1")).text()).contains("User:alice");
    }

    @Test
    void slowHandlerLeavesWorkersForOtherUsers() throws Exception {
        startOAuth("SASL_PLAINTEXT", OpaqueTokens.class.getName(), "");
        assertThat(get(PLAIN, TOPICS, bearer("alice-1")).status()).isEqualTo(200);
        try (var issuer = new ServerSocket(0, 2, InetAddress.getLoopbackAddress());
                var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            issuer.setSoTimeout(60_000);
            String slow = bearer(OpaqueTokens.SLOW + issuer.getLocalPort());
            var first = clients.submit(() -> get(PLAIN, TOPICS, slow));
            var second = clients.submit(() -> get(PLAIN, TOPICS, slow));

            try (var _ = issuer.accept();
                    var _ = issuer.accept()) {
                assertThat(get(PLAIN, TOPICS, bearer("alice-2")).text())
                        .contains(" 429 ", "Too many logins");
                assertThat(paste("alice-2").status()).isEqualTo(429);
                assertThat(get(PLAIN, TOPICS, bearer("alice-1")).status()).isEqualTo(200);
            }

            assertThat(List.of(first.get().status(), second.get().status())).containsOnly(401);
        }
        assertThat(get(PLAIN, TOPICS, bearer("alice-2")).status()).isEqualTo(200);
    }

    @Test
    void sessionEndsWhenTokenExpires() throws Exception {
        startOAuth("SASL_PLAINTEXT");
        String lasting = paste(" " + jwt("alice", HOUR_MS) + "\\n").cookie();
        String token = jwt("alice", 3_000);
        String cookie = paste(token).cookie();
        assertThat(get(PLAIN, ME, cookie).text()).contains("User:alice", "\"canLogOut\":true");
        assertThat(get(PLAIN, TOPICS, bearer(token)).status()).isEqualTo(200);

        RunningCluster.await("the session ends", () -> get(PLAIN, TOPICS, cookie).status() == 401);
        RunningCluster.await(
                "the header is rejected", () -> get(PLAIN, TOPICS, bearer(token)).status() == 401);
        assertThat(get(PLAIN, TOPICS, lasting).status()).isEqualTo(200);
    }

    @Test
    void tokensOfTlsListenerRequireTls() throws Exception {
        startOAuth("SASL_SSL");
        String token = jwt("alice", HOUR_MS);

        assertThat(get(PLAIN, TOPICS, bearer(token), TLS_PROXY).status()).isEqualTo(200);
        assertThat(get(PLAIN, TOPICS, bearer(token)).text()).contains(" 401 ", "requires TLS");
        assertThat(get(PLAIN, "/metrics", bearer(token)).status()).isEqualTo(403);
        assertThat(paste(token).status()).isEqualTo(403);
        assertThat(get(PLAIN, TOPICS, paste(token, TLS_PROXY).cookie()).status()).isEqualTo(401);
        assertThat(get(PLAIN, ME).text()).contains("\"loginMethods\":[]", "requires TLS");
    }

    @Test
    void ignoresBearerTokenWithoutOAuthListener() throws Exception {
        start("SASL_PLAINTEXT");
        String token = jwt("alice", HOUR_MS);

        assertThat(get(PLAIN, ME, bearer(token)).text())
                .contains("\"loginMethods\":[\"password\"]", "\"loginFailure\":null");
        assertThat(paste(token).text()).contains(" 403 ", "SASL/OAUTHBEARER");
    }

    /// Starts a node with mutual TLS, and creates a token with the certificate of carol.
    private CreateDelegationTokenResponse startWithDelegationToken() throws Exception {
        node.with("ssl.client.auth", "required").with("delegation.token.secret.key", SECRET);
        start("SSL");
        CreateDelegationTokenResponse token;
        try (var carol = carol()) {
            carol.send(Apis.CREATE_DELEGATION_TOKEN, 2, 1, new CreateDelegationTokenRequest());
            token = carol.receive(Apis.CREATE_DELEGATION_TOKEN, 2, 1);
        }
        assertThat(token.errorCode()).isZero();
        node.awaitImage(image -> image.tokens().containsKey(token.tokenId()));
        return token;
    }

    private RawClient carol() throws Exception {
        return new RawClient(https("CN=carol"), node.port("CLIENTS"));
    }

    private static String hmac(CreateDelegationTokenResponse token) {
        return Base64.getEncoder().encodeToString(token.hmac());
    }

    private Response delegate(String tokenId, String hmac, String... headers) throws IOException {
        return postLogin(PLAIN, "{'tokenId':'" + tokenId + "','hmac':'" + hmac + "'}", headers);
    }

    @Test
    void delegationTokenReplacesClientCertificateUntilItExpires() throws Exception {
        node.with("odradek.http.console.delegation.tokens", "true");
        CreateDelegationTokenResponse token = startWithDelegationToken();
        String id = token.tokenId();
        String exposed = "X-Forwarded-Proto: http";

        assertThat(get(PLAIN, ME).text()).contains("\"loginMethods\":[\"delegationToken\"]");
        assertThat(get(PLAIN, ME, exposed).text()).contains("\"loginMethods\":[]", "unencrypted");
        assertThat(delegate(id, hmac(token), exposed).status()).isEqualTo(403);
        assertThat(delegate(id, "A" + hmac(token)).status()).isEqualTo(401);
        assertThat(delegate(hmac(token), id).status()).isEqualTo(401);
        assertThat(log.lines()).hasSize(3).noneMatch(line -> line.contains(hmac(token)));

        String cookie = delegate(id, hmac(token)).cookie();
        assertThat(get(PLAIN, ME, cookie).text()).contains("\"user\":\"User:CN=carol\"");
        assertThat(send(PLAIN, "POST /console/api/topics/create", "{'name':'t'}", cookie).status())
                .isEqualTo(200);
        assertThat(get(PLAIN, TOPICS, cookie, exposed).status()).isEqualTo(401);

        try (var carol = carol()) {
            var expiry =
                    new ExpireDelegationTokenRequest().hmac(token.hmac()).expiryTimePeriodMs(-1);
            carol.send(Apis.EXPIRE_DELEGATION_TOKEN, 2, 1, expiry);
            assertThat(carol.receive(Apis.EXPIRE_DELEGATION_TOKEN, 2, 1).errorCode()).isZero();
        }
        node.awaitImage(image -> image.tokens().isEmpty());
        assertThat(get(PLAIN, TOPICS, cookie).status()).isEqualTo(401);
        assertThat(delegate(id, hmac(token)).status()).isEqualTo(401);
    }

    @Test
    void ownerOfDelegationTokenIsNoClientOfTheInterBrokerListener() throws Exception {
        node.with("odradek.http.console.delegation.tokens", "true")
                .with(
                        "listeners",
                        "WEB://127.0.0.1:0,PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0,"
                                + "CONTROLLER://127.0.0.1:0")
                .with("inter.broker.listener.name", "WEB")
                .with("super.users", "User:ANONYMOUS");
        CreateDelegationTokenResponse token = startWithDelegationToken();
        String cookie = delegate(token.tokenId(), hmac(token)).cookie();

        assertThat(get(PLAIN, "/console/api/overview", cookie).text())
                .contains("\"name\":\"CLIENTS\"")
                .doesNotContain("\"name\":\"WEB\"");
    }

    @Test
    void rejectsDelegationTokensByDefault() throws Exception {
        CreateDelegationTokenResponse token = startWithDelegationToken();

        assertThat(delegate(token.tokenId(), hmac(token)).text())
                .contains(" 403 ", "odradek.http.console.delegation.tokens=true");
    }
}
