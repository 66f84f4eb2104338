package dev.odradek.broker.console.access;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.AuthenticationLog;
import dev.odradek.broker.net.HttpMeters;
import dev.odradek.broker.net.http.HttpPages.Request;
import dev.odradek.broker.security.sasl.PasswordLogin;
import dev.odradek.broker.security.sasl.VerifiedPassword;
import dev.odradek.wire.Principal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Authenticates HTTP requests with the credentials of the Kafka listeners. A listener's
/// credentials are accepted only if the request meets all requirements of that listener.
///
/// Thread-safe. Methods that may block say so.
///
/// @param listeners all listeners of `role`
/// @param loop the task queue that owns the [ConnectionState] objects, which represent HTTP clients
///   to request handlers and plug-ins
public record HttpAuthenticator(
        List<ListenerPolicy> listeners,
        ListenerRole role,
        Proxies proxies,
        HttpMeters meters,
        Clock clock,
        TaskQueue loop) {
    /// The listener name under which the HTTP port appears in the log.
    private static final String PORT = "http";

    HttpAuthenticator on(TaskQueue owner) {
        return new HttpAuthenticator(listeners, role, proxies, meters, clock, owner);
    }

    /// Whether any listener has a password mechanism.
    public boolean hasPasswords() {
        return listeners.stream().anyMatch(each -> !each.passwords().isEmpty());
    }

    /// Returns why no password would be accepted with this request, or null if one could be.
    public @Nullable String passwordObstacle(Request request) {
        String obstacle = "Password logins need a listener with SASL/PLAIN or SCRAM";
        for (ListenerPolicy listener : listeners) {
            for (PasswordLogin mechanism : listener.passwords()) {
                obstacle = obstacle(request, listener, mechanism);
                if (obstacle == null) {
                    return null;
                }
            }
        }
        return obstacle;
    }

    private @Nullable String obstacle(
            Request request, ListenerPolicy listener, PasswordLogin mechanism) {
        String https =
                "use HTTPS (odradek.http.tls.listener) or a TLS proxy (odradek.http.trusted.proxies)";
        return switch (listener.encryption().get()) {
            case NONE ->
                    mechanism.hidesPassword() && proxies.isExposed(request)
                            ? "SCRAM passwords must not cross the network unencrypted: " + https
                            : null;
            case TLS -> proxies.isEncrypted(request) ? null : "The listener requires TLS: " + https;
            case CUSTOM_TLS ->
                    passedHandshake(request, listener)
                            ? null
                            : "The listener uses custom TLS checks: set"
                                    + " odradek.http.tls.listener to its name, and"
                                    + " connect over HTTPS without a proxy";
            case CLIENT_CERTIFICATE ->
                    hasCertificate(request, listener)
                            ? null
                            : "The listener requires a client certificate: set"
                                    + " odradek.http.tls.listener to its name, and"
                                    + " connect over HTTPS without a proxy";
        };
    }

    /// Returns whether the client itself completed a TLS handshake with this listener's settings.
    /// Forwarded requests do not count, because a proxy's handshake proves nothing about the
    /// clients behind it.
    private boolean passedHandshake(Request request, ListenerPolicy listener) {
        return listener.sharesTls()
                && request.transport().tls() != null
                && !proxies.isForwarded(request);
    }

    private boolean hasCertificate(Request request, ListenerPolicy listener) {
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

    /// Whether the request meets the requirements under which `identity` authenticated.
    public boolean accepts(Request request, Identity identity) {
        return obstacle(request, identity.listener(), identity.mechanism()) == null;
    }

    /// Verifies a password with each listener whose requirements the request meets. May block.
    ///
    /// @return null if none accepts it; the failure is logged and counted
    public @Nullable Identity byPassword(Request request, String user, String password) {
        var reasons = new LinkedHashSet<String>();
        for (ListenerPolicy listener : listeners) {
            for (PasswordLogin mechanism : listener.passwords()) {
                String obstacle = obstacle(request, listener, mechanism);
                if (obstacle != null) {
                    reasons.add(listener.name() + ": " + obstacle);
                    continue;
                }
                ConnectionState connection = connection(request, listener);
                switch (mechanism.authenticate(connection, user, password)) {
                    case PasswordLogin.Rejected(String reason) ->
                            reasons.add(listener.name() + ": " + reason);
                    case VerifiedPassword verified -> {
                        connection.saslAuthenticated(verified.principal());
                        meters.succeeded();
                        return new Identity(connection, listener, mechanism, verified);
                    }
                }
            }
        }
        if (reasons.isEmpty()) {
            reasons.add("no listener has SASL/PLAIN or SCRAM");
        }
        failed(request, "user " + LogText.quoted(user) + "; " + String.join("; ", reasons));
        return null;
    }

    /// The SSL listener on which the request's client certificate is a credential, if any.
    public @Nullable ListenerPolicy certificateListener(Request request) {
        return listeners.stream()
                .filter(each -> each.principalResolver() != null && hasCertificate(request, each))
                .findFirst()
                .orElse(null);
    }

    /// Authenticates the client by its certificate. May block.
    ///
    /// @return null without a certificate, or if it has no principal
    public @Nullable ConnectionState byCertificate(Request request) {
        ListenerPolicy listener = certificateListener(request);
        if (listener == null) {
            return null;
        }
        ConnectionState connection = withPrincipal(request, listener);
        if (connection == null) {
            failed(request, listener.name() + ": no principal for the client certificate");
        } else {
            connection.saslAuthenticated(connection.principal());
        }
        return connection;
    }

    /// Treats the request as a client without credentials. May block.
    ///
    /// @return null if no listener accepts such a client
    public @Nullable ConnectionState anonymous(Request request) {
        for (ListenerPolicy listener : listeners) {
            ConnectionState connection =
                    listener.allowsAnonymous() ? withPrincipal(request, listener) : null;
            if (connection != null) {
                return connection;
            }
        }
        return null;
    }

    private @Nullable ConnectionState withPrincipal(Request request, ListenerPolicy listener) {
        ConnectionState connection = connection(request, listener);
        var naming = listener.principalResolver();
        Principal principal = naming == null ? null : naming.apply(connection);
        if (principal == null) {
            return null;
        }
        connection.principal(principal);
        return connection;
    }

    /// Logs and counts a failed authentication.
    public void failed(Request request, String reason) {
        InetAddress client = proxies.clientAddress(request);
        String claimed = request.header("x-forwarded-for");
        String unverified =
                claimed != null && client.equals(request.peer())
                        ? ", unverified X-Forwarded-For " + LogText.quoted(claimed)
                        : "";
        failed(request.transport().peer(), client, request.path() + unverified + ": " + reason);
    }

    /// Logs and counts a failed TLS handshake.
    public void handshakeFailed(InetSocketAddress peer, String reason) {
        failed(peer, peer.getAddress(), reason);
    }

    private void failed(InetSocketAddress peer, InetAddress client, String reason) {
        meters.failed();
        AuthenticationLog.failed(new ConnectionState(id(peer), PORT, role, client, loop), reason);
    }

    private ConnectionState connection(Request request, ListenerPolicy listener) {
        var connection =
                new ConnectionState(
                        id(request.transport().peer()),
                        listener.name(),
                        role,
                        proxies.clientAddress(request),
                        loop);
        SSLSession tls = request.transport().tls();
        if (tls != null && passedHandshake(request, listener)) {
            connection.tls(tls);
        }
        return connection;
    }

    private static String id(InetSocketAddress peer) {
        return peer.getAddress().getHostAddress() + ":" + peer.getPort() + "-" + PORT;
    }
}
