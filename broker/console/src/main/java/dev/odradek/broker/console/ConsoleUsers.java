package dev.odradek.broker.console;

import dev.odradek.base.text.Sha256;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.access.Access;
import dev.odradek.broker.access.HttpAuthenticator;
import dev.odradek.broker.access.Identity;
import dev.odradek.broker.access.Proxies;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.net.http.HttpPages;
import java.nio.charset.StandardCharsets;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Identifies the user of a console request, in this order: by session cookie, by bearer token, by
/// client certificate, or as an anonymous user.
///
/// Thread-safe. Methods that may block say so.
final class ConsoleUsers {
    /// How long a bearer token waits for the [LoginLimit]. A page sends several requests at once,
    /// and all of them carry a new token after a proxy has renewed it.
    private static final long BEARER_WAIT_MS = 50;

    private final LoginLimit loginLimit = new LoginLimit();
    private final Access access;
    private final HttpAuthenticator authenticator;
    private final ConsoleSessions sessions;

    /// Holds the quota state and caches of users without a session cookie. It is separate from
    /// [#sessions] because its keys (an address with a principal or with the digest of a token) are
    /// not secret, so they must not be accepted as session tokens.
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
        if (identity != null && identity.credential().revalidate()) {
            return known;
        }
        ConsoleUser bearer = byBearerToken(request);
        if (bearer != null) {
            return bearer;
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
        String bearer = authenticator.bearerToken(request);
        return hasSession(request)
                || (bearer != null && find(cookieless, bearerKey(request, bearer), request) != null)
                || authenticator.certificateListener(request) != null
                || access.anonymousConsole().allows(request);
    }

    /// Whether the request belongs to a session that [#logOut] would end. Does not block.
    boolean hasSession(HttpPages.Request request) {
        return bySession(request) != null;
    }

    private @Nullable ConsoleUser bySession(HttpPages.Request request) {
        String token = token(request);
        return token == null ? null : find(sessions, token, request);
    }

    /// Verifies each token once, as a listener does for a connection, because a plug-in may query
    /// the issuer.
    private @Nullable ConsoleUser byBearerToken(HttpPages.Request request) {
        String token = authenticator.bearerToken(request);
        if (token == null) {
            return null;
        }
        String key = bearerKey(request, token);
        ConsoleUser known = find(cookieless, key, request);
        if (known != null) {
            return known;
        }
        Identity identity =
                loginLimit.verify(
                        BEARER_WAIT_MS, () -> authenticator.byBearerToken(request, token));
        if (identity == null) {
            return null;
        }
        // A user who already has this key may belong to a listener that this request cannot use.
        var user = new ConsoleUser(identity, clock);
        var _ = cookieless.findOrBegin(key, user);
        return user;
    }

    private String bearerKey(HttpPages.Request request, String token) {
        return authenticator.proxies().clientAddress(request)
                + " "
                + Sha256.hex(token.getBytes(StandardCharsets.UTF_8));
    }

    private @Nullable ConsoleUser find(
            ConsoleSessions among, String key, HttpPages.Request request) {
        ConsoleUser known = among.find(key, authenticator.proxies().clientAddress(request));
        Identity identity = known == null ? null : known.identity();
        return identity != null && identity.requirements().test(request) ? known : null;
    }

    LoginLimit loginLimit() {
        return loginLimit;
    }

    Access access() {
        return access;
    }

    /// Starts a session.
    ///
    /// @return the value of `Set-Cookie`
    String logIn(HttpPages.Request request, Identity identity) {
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
