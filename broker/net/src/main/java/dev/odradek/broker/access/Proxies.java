package dev.odradek.broker.access;

import dev.odradek.base.net.Subnet;
import dev.odradek.broker.net.http.HttpPages.Request;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Interprets the headers that reverse proxies add. Any client can send these headers, so they may
/// grant access only if they come from a trusted peer. Source: RFC 7239, and the X-Forwarded-*
/// convention.
///
/// @param trusted the subnets in `odradek.http.trusted.proxies`
public record Proxies(List<Subnet> trusted) {
    private static final Set<String> HEADERS =
            Set.of("forwarded", "via", "x-real-ip", "x-client-ip", "true-client-ip", "x-scheme");
    private static final List<String> HEADER_PREFIXES =
            List.of("x-forwarded-", "x-original-", "x-envoy-", "cf-");

    /// Whether anything indicates that the request passed through a proxy.
    boolean isForwarded(Request request) {
        return isTrusted(request.peer())
                || request.transport().isHttp10()
                || request.headers().keySet().stream().anyMatch(Proxies::isProxyHeader);
    }

    private static boolean isProxyHeader(String name) {
        return HEADERS.contains(name) || HEADER_PREFIXES.stream().anyMatch(name::startsWith);
    }

    /// Returns the client address that ACLs, sessions and the log use: the last hop before the
    /// trusted proxies. Earlier entries of `X-Forwarded-For` are ignored, because the client could
    /// have forged them.
    public InetAddress clientAddress(Request request) {
        InetAddress client = request.peer();
        String header = request.header("x-forwarded-for");
        String[] hops = header == null ? new String[0] : header.split(",", -1);
        for (int i = hops.length - 1; i >= 0 && isTrusted(client); i--) {
            InetAddress hop = Hosts.address(hops[i].strip());
            if (hop == null) {
                break;
            }
            client = hop;
        }
        return client;
    }

    /// Whether the client used TLS, either to this node or to a proxy that is trusted or on this
    /// machine. A local proxy need not be trusted, because a local process that falsely claims TLS
    /// exposes nothing to the network.
    public boolean isEncrypted(Request request) {
        if (request.transport().tls() != null) {
            // A proxy may accept plain HTTP and forward it by HTTPS.
            return !"http".equalsIgnoreCase(forwarded(request, "proto"));
        }
        return claimsHttps(request)
                && (request.peer().isLoopbackAddress() || isTrusted(request.peer()));
    }

    /// Whether the request is known to have crossed a network without encryption.
    boolean isExposed(Request request) {
        return !isEncrypted(request)
                && (!request.peer().isLoopbackAddress() || forwarded(request, "proto") != null);
    }

    /// Whether the browser appears to use HTTPS. The result is not verified, so use it only to add
    /// restrictions, such as a `Secure` cookie, and never to grant access.
    public static boolean looksLikeHttps(Request request) {
        String origin = request.header("origin");
        return request.transport().tls() != null
                || claimsHttps(request)
                || (origin != null && origin.startsWith("https://"));
    }

    /// The `Host` that the browser sent to the proxy; null if the proxy does not report it.
    public static @Nullable String forwardedHost(Request request) {
        return forwarded(request, "host");
    }

    private static boolean claimsHttps(Request request) {
        return "https".equalsIgnoreCase(forwarded(request, "proto"));
    }

    /// A property of the first hop, from `X-Forwarded-<name>` or from `Forwarded`.
    private static @Nullable String forwarded(Request request, String name) {
        String own = request.header("x-forwarded-" + name);
        if (own != null) {
            return firstElement(own);
        }
        String standard = request.header("forwarded");
        if (standard != null) {
            for (String pair : firstElement(standard).split(";", -1)) {
                if (pair.strip().toLowerCase(Locale.ROOT).startsWith(name + "=")) {
                    return pair.substring(pair.indexOf('=') + 1).replace("\"", "").strip();
                }
            }
        }
        return null;
    }

    private static String firstElement(String list) {
        return list.split(",", 2)[0].strip();
    }

    private boolean isTrusted(InetAddress address) {
        return trusted.stream().anyMatch(subnet -> subnet.contains(address));
    }
}
