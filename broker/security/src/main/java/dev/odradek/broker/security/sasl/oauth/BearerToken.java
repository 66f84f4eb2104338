package dev.odradek.broker.security.sasl.oauth;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A validated OAUTHBEARER token. Times are in milliseconds since the epoch.
///
/// @param value the compact serialization, which is a secret
/// @param issuedMs null if the token has no `iat` claim
public record BearerToken(
        String value, String subject, Set<String> scopes, @Nullable Long issuedMs, long expiresMs) {

    public BearerToken {
        scopes = Set.copyOf(scopes);
    }

    @Override
    public String toString() {
        return "token of " + subject;
    }
}
