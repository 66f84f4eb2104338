package dev.odradek.broker.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.odradek.broker.security.tls.TestAuthority;
import dev.odradek.broker.security.tls.TestKey;
import io.netty.handler.ssl.OpenSsl;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Checks that a listener obeys the JVM's TLS policy as the JDK's engine does. The JDK reads that
/// policy only once, so the servers run in a second JVM, while the clients in this JVM are
/// unrestricted.
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init") // Each test starts the servers.
class TlsJvmPolicyTest {
    private static final String DISABLED = "jdk.tls.disabledAlgorithms=SSLv3, TLSv1, TLSv1.1, ";
    private static final boolean THOROUGH = Boolean.getBoolean("thorough");

    @TempDir private Path directory;
    private TestAuthority authority = new TestAuthority("CN=Authority");
    private Process servers;
    private BufferedReader reports;
    private int listenerPort;
    private int referencePort;

    /// The main class of the server JVM. Its arguments are the value of `ssl.client.auth`, followed
    /// by a key, its certificate and the issuer's certificate in PEM. It prints both ports, and
    /// then, for each line of input, whether BoringSSL was used.
    static final class Servers {
        private Servers() {}

        static void main(String[] arguments) throws Exception {
            var own = TestAuthority.Issued.parse(arguments[1], arguments[2]);
            try (var both = TlsParity.of(own, arguments[3], arguments[0])) {
                IO.println(both.listener.port() + " " + both.referencePort());
                while (IO.readln() != null) {
                    IO.println(both.listener.usedBoringSsl());
                }
            }
        }
    }

    private void start(TestKey key, String clientAuth, String security, String... options)
            throws IOException {
        TestAuthority.Issued own = authority.issue("CN=node", key);
        Path overrides = Files.writeString(directory.resolve("java.security"), security);
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(options));
        command.addAll(
                List.of(
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "-Djava.security.properties=" + overrides,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Servers.class.getName(),
                        clientAuth,
                        own.keyPem(),
                        own.certificatePem(),
                        authority.pem()));
        Path errors = directory.resolve("errors");
        servers = new ProcessBuilder(command).redirectError(errors.toFile()).start();
        reports = servers.inputReader();
        String ports = reports.readLine();
        assertThat(ports).as(Files.readString(errors)).isNotNull();
        listenerPort = Integer.parseInt(ports.split(" ", 2)[0]);
        referencePort = Integer.parseInt(ports.split(" ", 2)[1]);
    }

    @AfterEach
    void stop() throws InterruptedException {
        servers.destroyForcibly().waitFor();
    }

    private boolean compare(
            String name, TestAuthority.@Nullable Issued own, Consumer<SSLParameters> offer)
            throws Exception {
        return TlsParity.compare(listenerPort, referencePort, name, own, offer);
    }

    /// Asserts that both servers serve and reject the named [TlsParity#narrowOffers]. With
    /// `-Dthorough=true` they must also agree on all other offers.
    private void assertOffers(List<String> served, List<String> rejected) throws Exception {
        Map<String, Consumer<SSLParameters>> offers = TlsParity.narrowOffers();
        assertThat(offers.keySet()).containsAll(served).containsAll(rejected);
        for (var offer : offers.entrySet()) {
            String name = offer.getKey();
            if (served.contains(name) || rejected.contains(name)) {
                assertThat(compare(name, null, offer.getValue()))
                        .as(name)
                        .isEqualTo(served.contains(name));
            } else if (THOROUGH) {
                compare(name, null, offer.getValue());
            }
        }
    }

    private void assertServesWithBoringSsl(TestAuthority.@Nullable Issued own) throws Exception {
        assertThat(compare("defaults", own, _ -> {})).isTrue();
        servers.getOutputStream().write('\n');
        servers.getOutputStream().flush();
        assertThat(reports.readLine()).isEqualTo(String.valueOf(OpenSsl.isAvailable()));
    }

    @Test
    void obeysDisabledSuitesAndGroups() throws Exception {
        authority = new TestAuthority("CN=Authority", TestKey.RSA);
        start(
                TestKey.RSA,
                "none",
                DISABLED + "AES_128_CBC, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, secp384r1",
                "-Djdk.tls.namedGroups=secp256r1,secp384r1,secp521r1");

        assertOffers(
                List.of("TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "TLSv1.3 secp256r1"),
                List.of(
                        "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
                        "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
                        "TLSv1.3 x25519",
                        "TLSv1.3 secp384r1"));
    }

    @Test
    void obeysADisabledVersionAndStaysOnBoringSsl() throws Exception {
        start(TestKey.P_256, "none", DISABLED + "TLSv1.2, x25519");

        assertOffers(List.of("TLSv1.3"), List.of("TLSv1.2", "TLSv1.3 x25519"));
        assertServesWithBoringSsl(null);
    }

    @Test
    void obeysADisabledSuiteOfTls13() throws Exception {
        start(TestKey.P_256, "none", DISABLED + "TLS_AES_128_GCM_SHA256");

        assertOffers(List.of("TLS_AES_256_GCM_SHA384"), List.of("TLS_AES_128_GCM_SHA256"));
    }

    @Test
    void obeysADisabledSignatureScheme() throws Exception {
        authority = new TestAuthority("CN=Authority", TestKey.RSA);
        start(TestKey.RSA, "none", DISABLED + "rsa_pss_rsae_sha256");

        assertOffers(
                List.of("TLSv1.3"),
                List.of("TLSv1.2 rsa_pss_rsae_sha256", "TLSv1.3 rsa_pss_rsae_sha256"));
    }

    @Test
    void verifiesClientsWithBoringSslIfOnlyItsSchemesAreEnabled() throws Exception {
        authority = new TestAuthority("CN=Authority", TestKey.RSA);
        start(
                TestKey.P_256,
                "required",
                "jdk.certpath.disabledAlgorithms=secp521r1",
                "-Djdk.tls.server.SignatureSchemes=" + TlsParity.BORING_SSL_SCHEMES);

        assertServesWithBoringSsl(authority.issue("CN=alice"));
        assertServesWithBoringSsl(authority.issue("CN=alice", TestKey.RSA));
        Map<String, TestAuthority.Issued> forbidden =
                Map.of(
                        "P-521", authority.issue("CN=alice", TestKey.P_521),
                        "Ed25519", authority.issue("CN=alice", TestKey.ED25519),
                        "SHA-1", authority.signingWith(TestKey.RSA_SHA1).issue("CN=alice"));
        for (var client : forbidden.entrySet()) {
            assertThat(compare(client.getKey(), client.getValue(), _ -> {})).isFalse();
        }
    }

    @Test
    void obeysMinimumKeySizes() throws Exception {
        start(
                TestKey.P_256,
                "required",
                DISABLED + "RSA keySize < 3072",
                "-Djdk.tls.server.SignatureSchemes=" + TlsParity.BORING_SSL_SCHEMES);

        assertServesWithBoringSsl(authority.issue("CN=alice"));
        assertThat(compare("RSA 2048", authority.issue("CN=alice", TestKey.RSA), _ -> {}))
                .isFalse();
    }

    @Test
    void checksRevocationForEveryConnection() throws Exception {
        HttpServer crls = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        String url = "http://127.0.0.1:" + crls.getAddress().getPort() + "/crl";
        TestAuthority.Issued valid = authority.issueRevocable("CN=alice", url);
        TestAuthority.Issued revoked = authority.issueRevocable("CN=bob", url);
        byte[] crl = authority.revoke(revoked);
        crls.createContext(
                "/crl",
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(200, crl.length);
                        exchange.getResponseBody().write(crl);
                    }
                });
        crls.start();
        try {
            start(
                    TestKey.P_256,
                    "required",
                    "",
                    "-Dcom.sun.net.ssl.checkRevocation=true",
                    "-Dcom.sun.security.enableCRLDP=true");
            for (String protocol : TlsParity.PROTOCOLS) {
                assertThat(compare("revoked", revoked, TlsParity.protocol(protocol))).isFalse();
                var alice = new TlsTestClient(valid, TlsParity.protocol(protocol));
                assertThat(alice.isServed(listenerPort)).isTrue();
                assertThat(alice.isServed(listenerPort)).isTrue();
                assertThat(alice.fullHandshakes()).isEqualTo(2);
            }
        } finally {
            crls.stop(0);
        }
    }
}
