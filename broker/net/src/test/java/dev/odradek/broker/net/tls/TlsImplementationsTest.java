package dev.odradek.broker.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.security.tls.TestAuthority;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.SecureRandomSpi;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.KeyManagerFactorySpi;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Shows that connections use the implementations that the TLS settings name.
class TlsImplementationsTest {
    private final TestAuthority authority = new TestAuthority("CN=Authority");
    private final List<TestAuthority.Issued> custom = List.of(authority.issue("CN=custom"));
    private final Map<String, String> settings =
            TlsTestServer.settings(authority.issue("CN=node"), authority.pem(), "none");

    /// Returns the subject of the certificate with which a new connection is served.
    private static String subjectOf(TlsTestServer server) throws Exception {
        try (SSLSocket socket = new TlsTestClient(null, _ -> {}).connect(server.port())) {
            assertThat(TlsTestClient.isServed(socket)).isTrue();
            return socket.getSession().getPeerPrincipal().getName();
        }
    }

    @Test
    void presentsCertificateOfNamedKeyManager() throws Exception {
        var keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(TestAuthority.keyStore(custom, ""), new char[0]);
        settings.put("ssl.keymanager.algorithm", "Fixed");

        try (var _ = new TestProvider("KeyManagerFactory", "Fixed", () -> new FixedKeys(keys));
                var server = new TlsTestServer(settings)) {
            assertThat(subjectOf(server)).isEqualTo("CN=custom");
        }
    }

    @Test
    void servesWithContextOfNamedProvider() throws Exception {
        SSLContext context = TlsTestClient.context(custom, TlsTestClient.trusting(List.of()));

        try (var provider =
                new TestProvider("SSLContext", "TLSv1.3", () -> new FixedContext(context))) {
            settings.put("ssl.provider", provider.getName());
            try (var server = new TlsTestServer(settings)) {
                assertThat(subjectOf(server)).isEqualTo("CN=custom");
            }
        }
    }

    @Test
    void handshakeDrawsFromNamedRandomGenerator() throws Exception {
        var random = new CountingRandom();
        settings.put("ssl.secure.random.implementation", "Counting");

        try (var _ = new TestProvider("SecureRandom", "Counting", () -> random);
                var server = new TlsTestServer(settings)) {
            int before = random.draws.get();
            assertThat(subjectOf(server)).isEqualTo("CN=node");
            assertThat(random.draws).hasValueGreaterThan(before);
        }
    }

    /// Without `ssl.enabled.protocols`, the protocol is the highest version that a node offers.
    @ParameterizedTest
    @CsvSource({"TLSv1.2, false", "TLSv1.3, true"})
    void offersVersionsUpToNamedProtocol(String protocol, boolean isServed) throws Exception {
        var onlyNewest = new HashMap<>(settings);
        onlyNewest.put("ssl.enabled.protocols", "TLSv1.3");
        settings.put("ssl.enabled.protocols", "");
        settings.put("ssl.protocol", protocol);

        try (var server = new TlsTestServer(onlyNewest);
                var client = new TlsTestServer(settings)) {
            assertThat(client.reaches(server)).isEqualTo(isServed);
            assertThat(client.reaches(client))
                    .as("reaches a node that accepts both versions")
                    .isTrue();
        }
    }

    /// Ignores the keystore, as the key manager of a hardware module would.
    private static final class FixedKeys extends KeyManagerFactorySpi {
        private final KeyManagerFactory keys;

        FixedKeys(KeyManagerFactory keys) {
            this.keys = keys;
        }

        @Override
        protected void engineInit(KeyStore store, char[] password) {}

        @Override
        protected void engineInit(ManagerFactoryParameters parameters) {}

        @Override
        protected KeyManager[] engineGetKeyManagers() {
            return keys.getKeyManagers();
        }
    }

    /// Delegates to a context that already has its keys.
    private static final class FixedContext extends SSLContextSpi {
        private final SSLContext context;

        FixedContext(SSLContext context) {
            this.context = context;
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {}

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return context.createSSLEngine();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return context.createSSLEngine(host, port);
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return context.getSocketFactory();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return context.getServerSocketFactory();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return context.getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return context.getClientSessionContext();
        }
    }

    private static final class CountingRandom extends SecureRandomSpi {
        private final AtomicInteger draws = new AtomicInteger();
        private final SecureRandom source = new SecureRandom();

        @Override
        protected void engineNextBytes(byte[] bytes) {
            draws.incrementAndGet();
            source.nextBytes(bytes);
        }

        @Override
        protected void engineSetSeed(byte[] seed) {
            source.setSeed(seed);
        }

        @Override
        protected byte[] engineGenerateSeed(int sizeBytes) {
            return source.generateSeed(sizeBytes);
        }
    }
}
