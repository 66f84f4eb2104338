package dev.odradek.broker.console.decode;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.odradek.broker.console.registry.SchemaRegistry;
import dev.odradek.broker.security.tls.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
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

    private HttpsServer serverThatRequiresCertificates() throws Exception {
        KeyStore store = TestAuthority.keyStore(List.of(authority.issue("CN=registry")), PASSWORD);
        store.setCertificateEntry("authority", authority.certificate());
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, PASSWORD.toCharArray());
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        var server = HttpsServer.create();
        server.setHttpsConfigurator(
                new HttpsConfigurator(context) {
                    @Override
                    public void configure(HttpsParameters connection) {
                        SSLParameters parameters = context.getDefaultSSLParameters();
                        parameters.setNeedClientAuth(true);
                        connection.setSSLParameters(parameters);
                    }
                });
        return server;
    }
}
