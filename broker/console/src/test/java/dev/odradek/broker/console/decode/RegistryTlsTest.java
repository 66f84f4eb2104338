package dev.odradek.broker.console.decode;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsServer;
import dev.odradek.broker.console.registry.SchemaRegistry;
import dev.odradek.broker.security.tls.TestAuthority;
import dev.odradek.broker.security.tls.TestHttps;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class RegistryTlsTest {
    private static final String PASSWORD = "made-up";

    private final TestAuthority authority = new TestAuthority("CN=authority");

    @Test
    void usesMutualTlsAndRereadsTheStoresAfterAFailure(@TempDir Path directory) throws Exception {
        Path trust = directory.resolve("trust.pem");
        Path keys = authority.issue("CN=node").write(directory.resolve("keys"), "JKS", PASSWORD);
        byte[] record = TestDecoders.framed(1, "{}");
        try (var registry = new MockRegistry(serverThatRequiresCertificates());
                var decoders =
                        new TestDecoders(
                                "url=https://localhost:" + registry.port(),
                                "ssl.truststore.type=PEM",
                                "ssl.truststore.location=" + trust,
                                "ssl.keystore.location=" + keys,
                                "ssl.keystore.password=" + PASSWORD)) {
            registry.register(1, "JSON", "{}");
            assertThat(decoders.decode(record).error()).contains("invalid TLS settings");

            Files.writeString(trust, new TestAuthority("CN=other").pem());
            decoders.skip(SchemaRegistry.OUTAGE_MS);
            assertThat(decoders.decode(record).error()).contains("TLS handshake failed");

            Files.writeString(trust, authority.pem());
            decoders.skip(SchemaRegistry.OUTAGE_MS);
            assertThat(decoders.decode(record).json()).isEqualTo("{}");
        }
    }

    @Test
    void opensEncryptedTruststoreAndPemKeystore(@TempDir Path directory) throws Exception {
        Path trust = authority.writeTrust(directory.resolve("trust"), "PKCS12", PASSWORD);
        var issued = authority.issue("CN=node");
        Path keys =
                Files.writeString(
                        directory.resolve("keys"), issued.certificatePem() + issued.keyPem());
        try (var registry = new MockRegistry(serverThatRequiresCertificates());
                var decoders =
                        new TestDecoders(
                                "url=https://localhost:" + registry.port(),
                                "ssl.truststore.location=" + trust,
                                "ssl.truststore.password=" + PASSWORD,
                                "ssl.keystore.type=PEM",
                                "ssl.keystore.location=" + keys)) {
            registry.register(1, "JSON", "{}");

            assertThat(decoders.decode(TestDecoders.framed(1, "{}")).json()).isEqualTo("{}");
        }
    }

    @Test
    void opensKeyWithItsOwnPassword(@TempDir Path directory) throws Exception {
        Path keys = authority.issue("CN=node").write(directory.resolve("keys"), "JKS", PASSWORD);
        try (var registry = new MockRegistry(serverThatRequiresCertificates());
                var decoders =
                        new TestDecoders(
                                "url=https://localhost:" + registry.port(),
                                "ssl.keystore.location=" + keys,
                                "ssl.keystore.password=" + PASSWORD,
                                "ssl.key.password=wrong")) {
            assertThat(decoders.decode(TestDecoders.framed(1, "{}")).error())
                    .contains("invalid TLS settings");
        }
    }

    private HttpsServer serverThatRequiresCertificates() throws Exception {
        return TestHttps.server(
                authority.issue("CN=registry"), authority, tls -> tls.setNeedClientAuth(true));
    }
}
