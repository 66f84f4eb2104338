package dev.odradek.broker.console;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.console.access.Access;
import dev.odradek.broker.console.access.HttpAuthenticator;
import dev.odradek.broker.console.access.Identity;
import dev.odradek.broker.console.access.Proxies;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.net.http.HttpPages;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Identifies the user of a console request: by session cookie, by client certificate, or as an
/// anonymous user.
///
/// Thread-safe. Methods that may block say so.
final class ConsoleUsers {
    private final Access access;
    private final HttpAuthenticator authenticator;
    private final ConsoleSessions sessions;

    /// Holds the quota state and caches of users without a session cookie. It is separate from
    /// [#sessions] because its keys (address, listener and principal) are not secret, so they must
    /// not be accepted as session tokens.
    private final ConsoleSessions cookieless;

    private final Clock clock;
    private final String cookie;

    /// @param nodeId becomes part of the cookie name, because browsers share cookies between the
    ///   ports of a host and several nodes may run on one host
    /// @param random a cryptographically strong generator
    ConsoleUsers(Access access, int nodeId, Clock clock, RandomGenerator random) {
        this.access = access;
        this.authenticator = access.authenticator();
        this.sessions = new ConsoleSessions(clock, random);
        this.cookieless = new ConsoleSessions(clock, random);
        this.clock = clock;
        this.cookie = "odradek-" + nodeId;
    }

    /// Returns the user, or null if a login is required. May block.
    @Nullable ConsoleUser find(HttpPages.Request request) {
        ConsoleUser known = bySession(request);
        Identity identity = known == null ? null : known.identity();
        if (identity != null && identity.password().revalidate()) {
            return known;
        }
        ConnectionState client = authenticator.byCertificate(request);
        if (client == null && access.anonymousConsole().allows(request)) {
            client = authenticator.anonymous(request);
        }
        if (client == null) {
            return null;
        }
        String key = client.clientAddress() + " " + client.listener() + " " + client.principal();
        return cookieless.findOrBegin(key, new ConsoleUser(client, clock));
    }

    /// Whether [#find] is likely to find a user. Does not block.
    boolean looksAuthenticated(HttpPages.Request request) {
        return bySession(request) != null
                || authenticator.certificateListener(request) != null
                || access.anonymousConsole().allows(request);
    }

    private @Nullable ConsoleUser bySession(HttpPages.Request request) {
        String token = token(request);
        if (token == null) {
            return null;
        }
        ConsoleUser known = sessions.find(token, authenticator.proxies().clientAddress(request));
        Identity identity = known == null ? null : known.identity();
        return identity != null && authenticator.accepts(request, identity) ? known : null;
    }

    /// Returns why no password would be accepted with this request, or null if one could be.
    @Nullable String loginObstacle(HttpPages.Request request) {
        return authenticator.passwordObstacle(request);
    }

    /// Explains the setting for use without a login; null if it is of no use on this node.
    @Nullable String anonymousAdvice() {
        return access.anonymousConsole().rule().get().advice();
    }

    boolean isOpenToEveryone() {
        return access.anonymousConsole().isOpenToEveryone();
    }

    /// Starts a session. May block.
    ///
    /// @return the value of `Set-Cookie`; null if the password is rejected
    @Nullable String logIn(HttpPages.Request request, String user, String password) {
        Identity identity = authenticator.byPassword(request, user, password);
        if (identity == null) {
            return null;
        }
        logOut(request);
        String token = sessions.begin(new ConsoleUser(identity, clock));
        return cookie(request, token, ConsoleSessions.LIFETIME_MS / 1000);
    }

    /// Ends the session.
    ///
    /// @return the value of `Set-Cookie` that deletes the cookie
    String logOut(HttpPages.Request request) {
        String token = token(request);
        if (token != null) {
            sessions.end(token);
        }
        return cookie(request, "", 0);
    }

    private String cookie(HttpPages.Request request, String token, long seconds) {
        return cookie
                + "="
                + token
                + "; Path=/console; Max-Age="
                + seconds
                + "; HttpOnly; SameSite=Strict"
                + (Proxies.looksLikeHttps(request) ? "; Secure" : "");
    }

    private @Nullable String token(HttpPages.Request request) {
        String cookies = request.header("cookie");
        if (cookies != null) {
            for (String each : cookies.split("[;,]", -1)) {
                String pair = each.strip();
                if (pair.startsWith(cookie + "=")) {
                    return pair.substring(cookie.length() + 1);
                }
            }
        }
        return null;
    }
}
