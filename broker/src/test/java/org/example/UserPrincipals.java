package org.example;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/// Custom principal builders, and an authorizer that depends on their principal type.
public final class UserPrincipals {
    private UserPrincipals() {}

    /// A principal with an extra field, `badge`, that the broker does not know.
    public static class Guest extends KafkaPrincipal {
        final int badge;

        /// @param badge any number
        public Guest(String name, int badge) {
            super("Guest", name);
            this.badge = badge;
        }
    }

    /// Names each client by its address, and gives it a badge.
    public static class ByAddress implements KafkaPrincipalBuilder {
        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            return new Guest(context.clientAddress().getHostAddress(), 7);
        }

        @Override
        public byte[] serialize(KafkaPrincipal principal) {
            return principal.getName().getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public KafkaPrincipal deserialize(byte[] bytes) {
            return new Guest(new String(bytes, StandardCharsets.UTF_8), 7);
        }
    }

    /// Always fails to build a principal.
    public static class Broken extends ByAddress {
        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            throw new IllegalStateException("who is that?");
        }
    }

    /// Allows everything for principals with a badge.
    public static class ByBadge extends UserAuthorizers.ByName {
        @Override
        public List<AuthorizationResult> authorize(
                AuthorizableRequestContext context, List<Action> actions) {
            boolean hasBadge = context.principal() instanceof Guest guest && guest.badge == 7;
            return actions.stream()
                    .map(_ -> hasBadge ? AuthorizationResult.ALLOWED : AuthorizationResult.DENIED)
                    .toList();
        }
    }
}
