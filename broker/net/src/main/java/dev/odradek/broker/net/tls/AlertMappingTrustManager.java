package dev.odradek.broker.net.tls;

import io.netty.handler.ssl.OpenSslCertificateException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.X509ExtendedTrustManager;

/// Gives BoringSSL a reason for each rejected certificate, so that the peer receives the TLS alert
/// that the JDK's engine would send. Without a reason, the peer receives internal_error.
final class AlertMappingTrustManager extends ForwardingTrustManager {
    /// X509_V_ERR_SUBJECT_ISSUER_MISMATCH, for which BoringSSL sends the alert certificate_unknown.
    private static final int NO_KNOWN_ISSUER = 29;

    AlertMappingTrustManager(X509ExtendedTrustManager trust) {
        super(trust);
    }

    @Override
    void check(X509Certificate[] chain, Validation validation) throws CertificateException {
        try {
            validation.run();
        } catch (CertificateException e) {
            throw hasAlert(e)
                    ? e
                    : new OpenSslCertificateException(
                            String.valueOf(e.getMessage()), e, NO_KNOWN_ISSUER);
        }
    }

    /// Whether Netty itself maps this rejection to an alert, as it does for a certificate that is
    /// expired, not yet valid or revoked.
    private static boolean hasAlert(CertificateException rejection) {
        return rejection.getCause() instanceof CertPathValidatorException path
                && (path.getReason() == BasicReason.EXPIRED
                        || path.getReason() == BasicReason.NOT_YET_VALID
                        || path.getReason() == BasicReason.REVOKED);
    }
}
