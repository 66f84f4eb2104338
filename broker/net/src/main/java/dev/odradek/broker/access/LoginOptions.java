package dev.odradek.broker.access;

import dev.odradek.broker.access.ListenerPolicy.Encryption;
import dev.odradek.broker.net.http.HttpPages.Request;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The content of the login page for one request.
///
/// @param methods the methods that can succeed on this connection. The page offers no others, so
///   that no secret is sent unprotected and in vain
/// @param hints how to use the node's other ways in; not empty if `methods` is empty
public record LoginOptions(List<LoginMethod> methods, List<String> hints) {
    /// Returns the options for a request that has no user. Does not block.
    public static LoginOptions of(Access access, Request request) {
        HttpAuthenticator authenticator = access.authenticator();
        var methods = new ArrayList<LoginMethod>();
        var hints = new LinkedHashSet<String>();
        for (LoginMethod method : LoginMethod.values()) {
            String obstacle = method.obstacle(authenticator, request);
            if (obstacle == null) {
                methods.add(method);
            } else if (method.isConfigured(authenticator)) {
                hints.add(obstacle);
            }
        }
        for (ListenerPolicy listener : authenticator.listeners()) {
            addIfPresent(hints, certificateHint(authenticator, listener, request));
        }
        if (methods.isEmpty()
                && !authenticator.listeners().stream().allMatch(ListenerPolicy::allowsAnonymous)) {
            addIfPresent(hints, LoginMethod.DELEGATION_TOKEN.obstacle(authenticator, request));
        }
        addIfPresent(hints, access.anonymousConsole().rule().get().advice());
        if (methods.isEmpty() && hints.isEmpty()) {
            hints.add(
                    "No listener of this broker requires authentication. To log in, add a listener"
                            + " with SASL, or set odradek.http.tls.listener to an SSL listener that"
                            + " requests a client certificate, and import one into the browser");
        }
        return new LoginOptions(List.copyOf(methods), List.copyOf(hints));
    }

    private static void addIfPresent(LinkedHashSet<String> hints, @Nullable String hint) {
        if (hint != null) {
            hints.add(hint);
        }
    }

    /// Returns why no client certificate has identified the user; null if the listener does not
    /// identify clients by their certificates.
    private static @Nullable String certificateHint(
            HttpAuthenticator authenticator, ListenerPolicy listener, Request request) {
        if (listener.principalResolver() == null) {
            return null;
        }
        if (authenticator.transport().hasCertificate(request, listener)) {
            return "The listener's principal rules reject the browser's client certificate";
        }
        if (listener.encryption().get() != Encryption.CLIENT_CERTIFICATE) {
            return null;
        }
        if (!listener.sharesTls()) {
            return "To log in with a client certificate, set odradek.http.tls.listener to the"
                    + " listener that requires one, and import the certificate into the browser";
        }
        return authenticator.proxies().isForwarded(request)
                ? "A client certificate does not pass through a proxy that terminates TLS: connect"
                        + " directly, or through a TCP proxy"
                : "The browser sent no client certificate, or an expired one";
    }
}
