package dev.odradek.broker.security.tls;

import dev.odradek.wire.Principal;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Who a client is as far as TLS can tell.
@FunctionalInterface
public interface ClientNames {
    /// Where clients log in by other means.
    ClientNames NONE = _ -> Principal.ANONYMOUS;

    /// @param session after the handshake
    /// @return null when the client must not come in
    @Nullable Principal principal(SSLSession session);

    /// By the subject of the client's certificate; who shows none is ANONYMOUS.
    static ClientNames bySubject(PrincipalMapping mapping) {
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
