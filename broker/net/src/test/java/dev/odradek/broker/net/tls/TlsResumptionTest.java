package dev.odradek.broker.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.security.tls.TestAuthority;
import java.io.IOException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactorySpi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks that a session is resumed only as long as a full handshake would accept its certificate.
@ParameterizedClass
@CsvSource({"TLSv1.2, false", "TLSv1.3, false", "TLSv1.3, true"})
class TlsResumptionTest {
    private static final String REJECTED = "rejected";

    private final TestAuthority authority = new TestAuthority("CN=Authority");
    private final Map<String, String> settings =
            TlsTestServer.settings(authority.issue("CN=node"), authority.pem(), "required");
    private final TestAuthority.Issued certificate = authority.issue("CN=alice");
    private final Consumer<SSLParameters> offer;
    private final TlsTestClient alice;

    TlsResumptionTest(String protocol, boolean forBoringSsl) throws Exception {
        String[] schemes = forBoringSsl ? TlsParity.BORING_SSL_SCHEMES.split(",") : null;
        offer = TlsParity.protocol(protocol).andThen(each -> each.setSignatureSchemes(schemes));
        alice = new TlsTestClient(certificate, offer);
    }

    private static final class ShiftedClock implements Clock {
        volatile Duration shift = Duration.ZERO;

        @Override
        public long wallMs() {
            return Clock.system().wallMs() + shift.toMillis();
        }

        @Override
        public long nanoTime() {
            return Clock.system().nanoTime();
        }
    }

    private void assertResumes(TlsTestServer server) throws Exception {
        String afterFullHandshake = outcome(alice, server);
        assertThat(outcome(alice, server)).isEqualTo(afterFullHandshake).isNotEqualTo(REJECTED);
        assertThat(alice.fullHandshakes()).isEqualTo(1);
    }

    private void assertRejectedLikeAFullHandshake(TlsTestServer server) throws Exception {
        assertThat(outcome(alice, server))
                .isEqualTo(outcome(new TlsTestClient(certificate, offer), server))
                .isEqualTo(REJECTED);
    }

    /// Connects, and returns the identity that the server sees.
    private static String outcome(TlsTestClient client, TlsTestServer server) throws IOException {
        return client.isServed(server.port()) ? server.peer() : REJECTED;
    }

    @Test
    void validatesTheCertificateAgainOnceItHasExpired() throws Exception {
        var clock = new ShiftedClock();
        try (var server = new TlsTestServer(settings, clock)) {
            assertResumes(server);

            clock.shift = Duration.ofDays(3);

            // The trust manager uses the system clock, so it still accepts the certificate.
            assertThat(alice.isServed(server.port())).isTrue();
            assertThat(alice.fullHandshakes()).isEqualTo(2);
        }
    }

    @Test
    void servesALateConnectionWithoutTheReleasedContext() throws Exception {
        try (var server = new TlsTestServer(settings)) {
            assertResumes(server);

            server.releaseEngines();

            assertThat(outcome(alice, server)).isEqualTo("CN=alice");
            assertThat(server.usedBoringSsl()).isFalse();
        }
    }

    @Test
    void rejectsTheClientOnceItsIssuerIsRemoved() throws Exception {
        try (var server = new TlsTestServer(settings)) {
            assertResumes(server);

            server.set("ssl.truststore.certificates", new TestAuthority("CN=Other").pem());

            assertRejectedLikeAFullHandshake(server);
        }
    }

    @Test
    void rejectsAnAnonymousSessionOnceCertificatesAreRequired() throws Exception {
        settings.put("ssl.client.auth", "none");
        settings.put("ssl.truststore.certificates", new TestAuthority("CN=Other").pem());
        try (var server = new TlsTestServer(settings)) {
            assertResumes(server);

            server.set("listener.name.ssl.ssl.client.auth", "required");

            assertRejectedLikeAFullHandshake(server);
        }
    }

    @Test
    void consultsACustomTrustManagerForEveryConnection() throws Exception {
        var isRevoked = new AtomicBoolean();
        var trust =
                new ForwardingTrustManager(
                        TlsTestClient.trusting(List.of(authority.certificate()))) {
                    @Override
                    void check(X509Certificate[] chain, Validation validation)
                            throws CertificateException {
                        validation.run();
                        if (isRevoked.get()) {
                            throw new CertificateException("revoked");
                        }
                    }
                };
        settings.put("ssl.trustmanager.algorithm", "Revoking");
        try (var _ = new TestProvider("TrustManagerFactory", "Revoking", () -> new Factory(trust));
                var server = new TlsTestServer(settings)) {
            assertThat(alice.isServed(server.port())).isTrue();
            isRevoked.set(true);
            assertThat(alice.isServed(server.port())).isFalse();
        }
    }

    private static final class Factory extends TrustManagerFactorySpi {
        private final TrustManager trust;

        Factory(TrustManager trust) {
            this.trust = trust;
        }

        @Override
        protected void engineInit(KeyStore store) {}

        @Override
        protected void engineInit(ManagerFactoryParameters parameters) {}

        @Override
        protected TrustManager[] engineGetTrustManagers() {
            return new TrustManager[] {trust};
        }
    }
}
