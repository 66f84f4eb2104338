package dev.odradek.broker.access;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.net.http.HttpPages.Request;
import dev.odradek.broker.security.sasl.PasswordLogin;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Decides whether the way in which a request arrived is good enough for a credential. Each
/// `obstacle` method returns why it is not, with the remedy, or null if it is. No method blocks.
record TransportRules(Proxies proxies, Clock clock) {
    private static final String USE_HTTPS =
            "use HTTPS (odradek.http.tls.listener) or a TLS proxy (odradek.http.trusted.proxies)";
    private static final String SHARE_TLS =
            "set odradek.http.tls.listener to its name, and connect over HTTPS without a proxy";

    /// Applies the TLS requirements of a listener.
    @Nullable String obstacle(Request request, ListenerPolicy listener) {
        return switch (listener.encryption().get()) {
            case NONE -> null;
            case TLS ->
                    proxies.isEncrypted(request) ? null : "The listener requires TLS: " + USE_HTTPS;
            case CUSTOM_TLS ->
                    passedHandshake(request, listener)
                            ? null
                            : "The listener uses custom TLS checks: " + SHARE_TLS;
            case CLIENT_CERTIFICATE ->
                    hasCertificate(request, listener)
                            ? null
                            : "The listener requires a client certificate: " + SHARE_TLS;
        };
    }

    /// Also protects a password that Kafka clients would never send.
    @Nullable String obstacle(Request request, ListenerPolicy listener, PasswordLogin mechanism) {
        String obstacle = obstacle(request, listener);
        return obstacle == null && mechanism.hidesPassword()
                ? exposure(request, "SCRAM passwords")
                : obstacle;
    }

    @Nullable String delegationTokenObstacle(Request request) {
        return exposure(request, "Delegation tokens");
    }

    private @Nullable String exposure(Request request, String secrets) {
        return proxies.isExposed(request)
                ? secrets + " must not cross the network unencrypted: " + USE_HTTPS
                : null;
    }

    /// Returns whether the client itself completed a TLS handshake with this listener's settings.
    /// Forwarded requests do not count, because a proxy's handshake proves nothing about the
    /// clients behind it.
    boolean passedHandshake(Request request, ListenerPolicy listener) {
        return listener.sharesTls()
                && request.transport().tls() != null
                && !proxies.isForwarded(request);
    }

    boolean hasCertificate(Request request, ListenerPolicy listener) {
        SSLSession tls = request.transport().tls();
        if (tls == null || !passedHandshake(request, listener)) {
            return false;
        }
        try {
            // Check the expiry on each request, because a connection may outlive its certificate.
            return tls.getPeerCertificates()[0] instanceof X509Certificate certificate
                    && clock.wallMs() <= certificate.getNotAfter().toInstant().toEpochMilli();
        } catch (SSLPeerUnverifiedException _) {
            return false;
        }
    }
}
