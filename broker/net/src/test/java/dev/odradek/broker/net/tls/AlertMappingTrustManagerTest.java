package dev.odradek.broker.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.odradek.broker.security.tls.TestAuthority;
import io.netty.handler.ssl.OpenSslCertificateException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests the errors that are reported to BoringSSL for certificates that the JDK rejects.
class AlertMappingTrustManagerTest {
    private static final int SUBJECT_ISSUER_MISMATCH = 29;

    private final TestAuthority authority = new TestAuthority("CN=Authority");

    /// Returns the exception from the trust check, or null if the certificate is trusted.
    private @Nullable Throwable trustFailure(TestAuthority.Issued issued) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("authority", authority.certificate());
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(trusted);
        var trust =
                new AlertMappingTrustManager(
                        (X509ExtendedTrustManager) factory.getTrustManagers()[0]);
        X509Certificate[] chain = {issued.certificate()};
        return catchThrowable(() -> trust.checkClientTrusted(chain, "EC"));
    }

    @Test
    void mapsUnknownIssuerToOpenSslError() throws Exception {
        assertThat(trustFailure(new TestAuthority("CN=Somebody").issue("CN=Alice")))
                .isInstanceOfSatisfying(
                        OpenSslCertificateException.class,
                        trustFailure ->
                                assertThat(trustFailure.errorCode())
                                        .isEqualTo(SUBJECT_ISSUER_MISMATCH));
    }

    @Test
    void preservesExceptionForExpiredCertificate() throws Exception {
        Instant now = Instant.now();
        assertThat(
                        trustFailure(
                                authority.issue(
                                        "CN=Alice",
                                        now.minus(2, ChronoUnit.DAYS),
                                        now.minus(1, ChronoUnit.DAYS),
                                        "localhost")))
                .isInstanceOf(CertificateException.class)
                .isNotInstanceOf(OpenSslCertificateException.class);
    }

    @Test
    void acceptsTrustedCertificate() throws Exception {
        assertThat(trustFailure(authority.issue("CN=Alice"))).isNull();
    }
}
