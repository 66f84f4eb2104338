package dev.odradek.broker.access;

import dev.odradek.broker.net.http.HttpPages.Request;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides which requests may use the console without a login.
///
/// @param rule supplies the current rule, because listeners can be updated dynamically
/// @param isOwnHost tests whether a lower-case host name belongs to this node according to its
///   settings
public record AnonymousAccess(Supplier<Rule> rule, Predicate<String> isOwnHost, Proxies proxies) {
    /// The clients that need no login.
    public enum Scope {
        NONE,
        /// Browsers on this machine.
        LOCAL,
        EVERYONE
    }

    /// @param advice explains `odradek.http.console.anonymous` to a user who is asked to log in;
    ///   null if that setting is of no use on this node
    public record Rule(Scope scope, @Nullable String advice) {}

    /// Whether the request needs no login. Does not block.
    public boolean allows(Request request) {
        return switch (rule.get().scope()) {
            case NONE -> false;
            case LOCAL -> isLocal(request);
            case EVERYONE -> namesOwnHost(request);
        };
    }

    public boolean isOpenToEveryone() {
        return rule.get().scope() == Scope.EVERYONE;
    }

    /// The request must come directly from this machine, because every client behind a local proxy
    /// would appear to be local.
    private boolean isLocal(Request request) {
        String host = request.header("host");
        return request.peer().isLoopbackAddress()
                && !proxies.isForwarded(request)
                && host != null
                && Hosts.isLoopback(host)
                && isAbsentOrLocal(request.header("origin"))
                && isAbsentOrLocal(request.header("referer"));
    }

    private static boolean isAbsentOrLocal(@Nullable String url) {
        return url == null || Hosts.isLoopback(Hosts.authority(url));
    }

    /// A claim of HTTPS does not replace this check, as it does for a user with a session cookie. A
    /// DNS rebinding page can add proxy headers to a GET, which carries no `Origin`.
    private boolean namesOwnHost(Request request) {
        String host = request.header("host");
        String forwarded = Proxies.forwardedHost(request);
        return host != null
                && Hosts.isOwn(host, isOwnHost)
                && (forwarded == null || Hosts.isOwn(forwarded, isOwnHost));
    }
}
