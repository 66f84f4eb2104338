package dev.odradek.compat.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Browser;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.OidcProvider;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.SaslLogin;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the ways into the console other than a password, in a browser. The steps of each test are
/// in `console/logins.mjs`.
@Tag("long")
class ConsoleLoginIT {
    private static final String PROTOCOLS = "listener.security.protocol.map";
    private static final String INTERNAL = "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,";

    private final int port = Ports.free();
    private final Map<String, String> settings =
            new HashMap<>(Map.of("odradek.http.port", Integer.toString(port)));

    @BeforeAll
    static void findBrowser() {
        Browser.require();
    }

    private Node start(String name) {
        return Node.create(name, settings).format(Kind.ODRADEK).start(Kind.ODRADEK);
    }

    private void browse(String test, String scheme, Map<String, String> credentials) {
        Browser.run("logins.mjs", test, scheme + "://127.0.0.1:" + port, credentials);
    }

    @Test
    void remoteBrowserNeedsTheSettingForEveryone() {
        settings.put("odradek.http.allowed.hosts", "kafka.localhost");
        try (var _ = start("console-closed")) {
            browse("closed", "http", Map.of());
        }
        settings.put("odradek.http.console.anonymous", "everyone");
        try (Node node = start("console-everyone")) {
            browse("everyone", "http", Map.of());
            assertThat(node.process().output()).contains("The console needs no login");
        }
    }

    @Test
    void acceptsTokensOfOpenIdProvider() throws Exception {
        try (var provider = OidcProvider.start(Home.work().resolve("console-oidc-provider"))) {
            var alice = new SaslLogin("PLAIN", "alice", "alice-secret");
            settings.putAll(provider.validatorSettings("listener.name.tokens.oauthbearer.sasl."));
            settings.put(PROTOCOLS, INTERNAL + "TOKENS:SASL_PLAINTEXT");
            settings.put("sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER");
            settings.put(alice.setting("TOKENS"), alice.jaas(Map.of("user_alice", "alice-secret")));
            String token = provider.token("orders");
            String foreign = provider.token("stranger");
            try (Node node = Node.create("console-oauth", settings)) {
                node.environment(
                        "JAVA_TOOL_OPTIONS",
                        "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=" + provider.keysUrl());
                node.format(Kind.ODRADEK).start(Kind.ODRADEK);

                browse("oauth", "http", Map.of("TOKEN", token, "FOREIGN_TOKEN", foreign));

                assertThat(node.process().output())
                        .contains("OAuth token; TOKENS: invalid token")
                        .doesNotContain(token, foreign);
            }
        }
    }

    @Test
    void acceptsClientCertificate() {
        Certificates certificates = requireCertificates();
        settings.put("odradek.http.tls.listener", "CLIENTS");
        try (var _ = start("console-certificate")) {
            String pem = certificates.pem("alice").toAbsolutePath().toString();
            browse("certificate", "https", Map.of("CLIENT_PEM", pem));
        }
    }

    @Test
    void acceptsDelegationTokenThatWasCreatedWithCertificate() throws Exception {
        Certificates certificates = requireCertificates();
        settings.put("odradek.http.console.delegation.tokens", "true");
        settings.put("delegation.token.secret.key", "cluster-secret");
        try (Node node = start("console-delegation")) {
            var clients =
                    Clients.of(node.bootstrap("CLIENTS"))
                            .with(certificates.settings("alice"))
                            .with("security.protocol", "SSL");
            try (Admin admin = clients.admin()) {
                DelegationToken token = admin.createDelegationToken().delegationToken().get();
                browse(
                        "delegation",
                        "http",
                        Map.of(
                                "TOKEN_ID",
                                token.tokenInfo().tokenId(),
                                "HMAC",
                                token.hmacAsBase64String()));
            }
        }
    }

    /// Configures a listener with mutual TLS, on which alice is a super user.
    private Certificates requireCertificates() {
        var certificates = Certificates.make(Home.work().resolve("console-keys"), "node", "alice");
        settings.putAll(certificates.settings("node"));
        settings.put(PROTOCOLS, INTERNAL + "CLIENTS:SSL");
        settings.put("ssl.client.auth", "required");
        settings.put("ssl.principal.mapping.rules", "RULE:^CN=([^,]*),.*$/$1/");
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:alice;User:ANONYMOUS");
        return certificates;
    }
}
