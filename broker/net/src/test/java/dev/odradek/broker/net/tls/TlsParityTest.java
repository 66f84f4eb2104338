package dev.odradek.broker.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.net.RawClient;
import dev.odradek.broker.net.TestNode;
import dev.odradek.broker.security.tls.TestAuthority;
import dev.odradek.broker.security.tls.TestKey;
import io.netty.handler.ssl.OpenSsl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that a listener serves the same clients as the JDK's engine, and that it serves typical
/// clients with BoringSSL.
class TlsParityTest {
    private static final Consumer<SSLParameters> BORING_SSL_SCHEMES =
            parameters -> parameters.setSignatureSchemes(TlsParity.BORING_SSL_SCHEMES.split(","));

    private final TestAuthority authority = new TestAuthority("CN=Authority");

    @ParameterizedTest
    @EnumSource(names = {"RSA", "P_256", "P_384"})
    void servesTheSameNarrowOffers(TestKey key) throws Exception {
        try (var servers = TlsParity.of(new TestAuthority("CN=Authority", key), key, "none")) {
            List<Boolean> outcomes = new ArrayList<>();
            for (var offer : TlsParity.narrowOffers().entrySet()) {
                outcomes.add(servers.compare(offer.getKey(), null, offer.getValue()));
            }
            assertThat(outcomes).contains(true, false);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RSA", "P_256", "P_384"})
    void servesOrdinaryClientsWithBoringSsl(TestKey key) throws Exception {
        try (var servers = TlsParity.of(authority, key, "none")) {
            for (String protocol : TlsParity.PROTOCOLS) {
                assertThat(servers.compare(protocol, null, TlsParity.protocol(protocol))).isTrue();
                assertThat(servers.listener.usedBoringSsl()).isEqualTo(OpenSsl.isAvailable());
            }
        }
    }

    /// The authority, the server and the client all have a key of this type.
    @ParameterizedTest
    @EnumSource
    void acceptsKeysOfEveryType(TestKey key) throws Exception {
        var issuer = new TestAuthority("CN=Authority", key);
        TestAuthority.Issued alice = issuer.issue("CN=alice", key);
        try (var servers = TlsParity.of(issuer, key, "required")) {
            for (String protocol : TlsParity.PROTOCOLS) {
                assertThat(servers.compare(protocol, alice, TlsParity.protocol(protocol))).isTrue();
            }
            assertThat(servers.listener.reaches(servers.listener)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void ordinaryServerAcceptsClientKeysOfEveryType(String protocol) throws Exception {
        try (var servers = TlsParity.of(authority, TestKey.P_256, "required")) {
            for (TestKey key : TestKey.values()) {
                TestAuthority.Issued alice = authority.issue("CN=alice", key);
                assertThat(servers.compare(key.name(), alice, TlsParity.protocol(protocol)))
                        .isTrue();
            }
        }
    }

    @Test
    void verifiesClientsWithBoringSslIfTheyListOnlyItsSchemes() throws Exception {
        TestAuthority.Issued untrusted = new TestAuthority("CN=Authority").issue("CN=alice");
        try (var servers = TlsParity.of(authority, TestKey.P_256, "required")) {
            assertThat(servers.compare("trusted", authority.issue("CN=alice"), BORING_SSL_SCHEMES))
                    .isTrue();
            assertThat(servers.listener.usedBoringSsl()).isEqualTo(OpenSsl.isAvailable());
            assertThat(servers.compare("untrusted", untrusted, BORING_SSL_SCHEMES)).isFalse();
            assertThat(servers.compare("anonymous", null, BORING_SSL_SCHEMES)).isFalse();

            assertThat(servers.listener.reaches(servers.listener)).isTrue();
            assertThat(servers.listener.usedBoringSsl()).isEqualTo(OpenSsl.isAvailable());
        }
    }

    @Test
    void choosesAmongSeveralKeys(@TempDir Path directory) throws Exception {
        List<TestAuthority.Issued> keys =
                List.of(authority.issue("CN=node", TestKey.RSA), authority.issue("CN=node"));
        Path file = directory.resolve("node.jks");
        try (var out = Files.newOutputStream(file)) {
            TestAuthority.keyStore(keys, "secret").store(out, "secret".toCharArray());
        }
        var settings =
                Map.of("ssl.keystore.location", file.toString(), "ssl.keystore.password", "secret");
        try (var servers = new TlsParity(keys, authority.pem(), settings)) {
            for (String scheme : List.of("rsa_pss_rsae_sha256", "ecdsa_secp256r1_sha256")) {
                String[] schemes = {scheme, "rsa_pkcs1_sha256"};
                assertThat(servers.compare(scheme, null, each -> each.setSignatureSchemes(schemes)))
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"P_521", "ED25519", "RSA_PSS"})
    void nodeFallsBackToTheJdkForThePeersKey(TestKey key) throws Exception {
        try (var ordinary = TlsParity.of(authority, TestKey.P_256, "required");
                var unusual = TlsParity.of(authority, key, "required")) {
            assertThat(unusual.listener.reaches(ordinary.listener)).isTrue();

            assertThat(ordinary.listener.reaches(unusual.listener))
                    .isEqualTo(!OpenSsl.isAvailable());
            assertThat(ordinary.listener.reaches(unusual.listener)).isTrue();
            assertThat(ordinary.listener.reaches(unusual.listener)).isTrue();
        }
    }

    @Test
    void nodeFallsBackToTheJdkForThePeersCipherSuite() throws Exception {
        var settings = TlsTestServer.settings(authority.issue("CN=node"), authority.pem(), "none");
        try (var ordinary = new TlsTestServer(settings);
                var narrow = new TlsTestServer(settings)) {
            narrow.set("ssl.cipher.suites", "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384");

            assertThat(ordinary.reaches(narrow)).isEqualTo(!OpenSsl.isAvailable());
            assertThat(ordinary.reaches(narrow)).isTrue();
        }
    }

    @Test
    void neitherEngineReachesAnUntrustedNode() throws Exception {
        try (var ordinary = TlsParity.of(authority, TestKey.P_256, "none");
                var untrusted =
                        TlsParity.of(new TestAuthority("CN=Other"), TestKey.P_256, "none")) {
            for (int attempt = 0; attempt < 3; attempt++) {
                assertThat(ordinary.listener.reaches(untrusted.listener)).isFalse();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
                "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256"
            })
    void rejectsRenegotiation(String suite) throws Exception {
        var client = new TlsTestClient(null, each -> each.setCipherSuites(new String[] {suite}));
        try (var servers = TlsParity.of(authority, TestKey.P_256, "none");
                SSLSocket socket = client.connect(servers.listener.port())) {
            socket.startHandshake();
            socket.startHandshake();

            assertThat(TlsTestClient.isServed(socket)).isFalse();
        }
    }

    @Test
    void countsDisconnectDuringClientHelloAsLost() throws Exception {
        try (var servers = TlsParity.of(authority, TestKey.P_256, "none")) {
            TestNode node = servers.listener.node();
            RawClient client = node.client("SSL");
            client.send(new byte[] {0x16, 3, 1, 1, 0, 1});
            client.close();

            TestNode.await("the disconnect is counted", () -> node.closed(CloseReason.LOST) == 1);
            assertThat(node.closed(CloseReason.AUTHENTICATION)).isZero();
        }
    }
}
