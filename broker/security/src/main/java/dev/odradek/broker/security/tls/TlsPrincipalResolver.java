package dev.odradek.broker.security.tls;

import dev.odradek.wire.Principal;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Determines the principal of a client from its TLS session.
@FunctionalInterface
public interface TlsPrincipalResolver {
    /// For listeners whose clients authenticate by other means.
    TlsPrincipalResolver NONE = _ -> Principal.ANONYMOUS;

    /// @param session the session after the handshake
    /// @return the principal, or null if the client must be rejected
    @Nullable Principal principal(SSLSession session);

    /// Derives the principal from the subject of the client's certificate. A client without a
    /// certificate is ANONYMOUS.
    static TlsPrincipalResolver bySubject(PrincipalMapping mapping) {
        return session -> {
            try {
                var certificate = (X509Certificate) session.getPeerCertificates()[0];
                String name = mapping.name(certificate.getSubjectX500Principal().getName());
                return name == null ? null : new Principal("User", name);
            } catch (SSLPeerUnverifiedException _) {
                return Principal.ANONYMOUS;
            }
        };
    }
}
