package dev.odradek.broker.security.tls;

import dev.odradek.broker.config.table.SslSettings;
import dev.odradek.broker.security.CertificateEnd;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;

/// Finds out when the certificates in a listener's stores end.
final class CertificateEnds {
    private CertificateEnds() {}

    /// Returns one end for each subject. A renewed authority supersedes the earlier one with its
    /// subject, but any certificate that the node presents may be the one that a peer gets.
    static List<CertificateEnd> of(TlsCredentials credentials) {
        Map<String, Long> trusted = new TreeMap<>();
        for (X509Certificate each : authorities(credentials)) {
            trusted.merge(name(each.getSubjectX500Principal()), endMs(each), Math::max);
        }
        Map<String, Long> own = new TreeMap<>();
        for (List<X509Certificate> chain : credentials.chains()) {
            for (X509Certificate each : chain) {
                own.merge(name(each.getSubjectX500Principal()), endMs(each), Math::min);
            }
            String issuer = name(chain.getLast().getIssuerX500Principal());
            if (trusted.get(issuer) instanceof Long endMs) {
                own.putIfAbsent(issuer, endMs);
            }
        }
        trusted.keySet().removeAll(own.keySet());

        String listener = credentials.settings().listener();
        var ends = new ArrayList<CertificateEnd>();
        own.forEach(
                (subject, endMs) -> ends.add(new CertificateEnd(listener, true, subject, endMs)));
        trusted.forEach(
                (subject, endMs) -> ends.add(new CertificateEnd(listener, false, subject, endMs)));
        return List.copyOf(ends);
    }

    /// Omits the JVM's default truststore, which its vendor maintains.
    private static List<X509Certificate> authorities(TlsCredentials credentials) {
        TlsSettings settings = credentials.settings();
        boolean hasStore =
                settings.get(SslSettings.SSL_TRUSTSTORE_LOCATION) != null
                        || settings.get(SslSettings.SSL_TRUSTSTORE_CERTIFICATES) != null;
        return hasStore && credentials.standardTrustManager() instanceof X509TrustManager trust
                ? List.of(trust.getAcceptedIssuers())
                : List.of();
    }

    private static String name(X500Principal subject) {
        return subject.getName();
    }

    private static long endMs(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().toEpochMilli();
    }
}
