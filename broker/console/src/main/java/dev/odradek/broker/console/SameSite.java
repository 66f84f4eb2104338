package dev.odradek.broker.console;

import dev.odradek.broker.access.Hosts;
import dev.odradek.broker.access.Proxies;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.net.http.HttpPages.Request;
import java.util.Locale;
import java.util.function.Predicate;

/// Prevents other sites from using the console through a user's browser.
///
/// - A site may point its own name at this node (DNS rebinding). Without TLS, no certificate
///   verifies the name, so the console accepts only IP addresses and configured names.
/// - A site may make the browser send requests to this node. Requests must therefore not be
///   cross-origin, and a POST needs a header that cross-origin requests cannot set.
///
/// @param isOwnHost tests whether a lower-case host name belongs to this node according to its
///   settings
record SameSite(Predicate<String> isOwnHost, Proxies proxies) {
    static final String HEADER = "x-odradek-console";

    /// @throws ConsoleException if the request was addressed to an unknown name
    void checkHost(Request request) {
        String host = request.header("host");
        if (host == null || !(Hosts.isOwn(host, isOwnHost) || isVerifiedByTls(request))) {
            throw ConsoleException.forbidden(
                    "The console is not served under this host name: use the node's address, or"
                            + " add the name to odradek.http.allowed.hosts");
        }
    }

    /// Checks the host and the origin of an API request.
    void check(Request request) {
        checkHost(request);
        if (!isSameOrigin(request)) {
            throw ConsoleException.forbidden("Cross-origin requests are not allowed");
        }
        if (request.isPost()) {
            String type = request.header("content-type");
            if (!"1".equals(request.header(HEADER))
                    || type == null
                    || !type.toLowerCase(Locale.ROOT).startsWith("application/json")) {
                throw ConsoleException.forbidden(
                        "POST requests require the headers Content-Type: application/json and"
                                + " X-Odradek-Console: 1");
            }
        }
    }

    /// Returns whether a TLS certificate has verified the host name for the browser. The origin is
    /// checked too, because a DNS rebinding page can forge the proxy headers that claim HTTPS, but
    /// cannot hide its `http://` origin.
    private boolean isVerifiedByTls(Request request) {
        String origin = request.header("origin");
        return proxies.isEncrypted(request) && (origin == null || origin.startsWith("https://"));
    }

    private boolean isSameOrigin(Request request) {
        String site = request.header("sec-fetch-site");
        if (site != null && !site.equals("same-origin") && !site.equals("none")) {
            return false;
        }
        String origin = request.header("origin");
        if (origin == null) {
            return true;
        }
        String authority = Hosts.authority(origin);
        String forwarded = Proxies.forwardedHost(request);
        if (authority.isEmpty()) {
            return false;
        }
        if (authority.equalsIgnoreCase(request.header("host"))
                || authority.equalsIgnoreCase(forwarded)) {
            return true;
        }
        // A proxy may replace Host without sending X-Forwarded-Host, or may send that header
        // without the port. Rely on Sec-Fetch-Site then: the browser sets it by comparing the
        // origins itself, and pages cannot override it.
        return "same-origin".equals(site)
                && (forwarded == null || Hosts.name(forwarded).equals(Hosts.name(authority)));
    }
}
