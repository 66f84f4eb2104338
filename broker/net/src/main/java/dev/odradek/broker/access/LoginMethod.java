package dev.odradek.broker.access;

import dev.odradek.broker.net.http.HttpPages.Request;
import dev.odradek.broker.security.sasl.PasswordLogin;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The kinds of credentials that a user can enter on the login page.
public enum LoginMethod {
    PASSWORD(
            "password",
            "Invalid user name or password",
            "Password logins need a listener with SASL/PLAIN or SCRAM"),
    OAUTH_TOKEN(
            "oauthToken",
            "The OAuth token is invalid or has expired; the server log has the reason",
            "OAuth logins need a listener with SASL/OAUTHBEARER"),
    DELEGATION_TOKEN(
            "delegationToken",
            "The token ID or the HMAC is wrong, or the token has expired",
            "To log in with a delegation token, which kafka-delegation-tokens.sh creates with the"
                    + " credentials of any Kafka client, set delegation.token.secret.key on all"
                    + " nodes and odradek.http.console.delegation.tokens=true");

    private final String id;
    private final String rejection;
    private final String requirement;

    LoginMethod(String id, String rejection, String requirement) {
        this.id = id;
        this.rejection = rejection;
        this.requirement = requirement;
    }

    /// The name of this method in the console's API.
    public String id() {
        return id;
    }

    /// The message for a client whose credential was rejected. It does not reveal the reason.
    public String rejection() {
        return rejection;
    }

    /// Whether the node accepts such credentials on some kind of connection.
    public boolean isConfigured(HttpAuthenticator authenticator) {
        return switch (this) {
            case PASSWORD -> authenticator.hasPasswords();
            case OAUTH_TOKEN -> authenticator.hasBearerTokens();
            case DELEGATION_TOKEN -> authenticator.delegationTokens() != null;
        };
    }

    /// Returns why no such credential would be accepted with this request, or null if one could be.
    /// Does not block.
    public @Nullable String obstacle(HttpAuthenticator authenticator, Request request) {
        if (!isConfigured(authenticator)) {
            return requirement;
        }
        TransportRules transport = authenticator.transport();
        if (this == DELEGATION_TOKEN) {
            return transport.delegationTokenObstacle(request);
        }
        List<@Nullable String> obstacles = new ArrayList<>();
        for (ListenerPolicy listener : authenticator.listeners()) {
            if (this == PASSWORD) {
                for (PasswordLogin mechanism : listener.passwords()) {
                    obstacles.add(transport.obstacle(request, listener, mechanism));
                }
            } else if (listener.bearer() != null) {
                obstacles.add(transport.obstacle(request, listener));
            }
        }
        return obstacles.contains(null) ? null : obstacles.getLast();
    }
}
