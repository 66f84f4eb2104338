package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.security.sasl.mechanism.CompletedSaslServer;
import dev.odradek.broker.security.sasl.oauth.BearerToken;
import dev.odradek.wire.Principal;
import java.util.HashMap;
import java.util.Map;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.security.authenticator.SaslInternalConfigs;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.jspecify.annotations.Nullable;

/// Gives custom principal builders the negotiated properties that Kafka's SASL servers have.
final class SaslServers {
    private SaslServers() {}

    /// @param server null if the mechanism has no SASL server
    static SaslServer of(String mechanism, @Nullable SaslServer server, Principal principal) {
        return switch (server) {
            case null ->
                    new CompletedSaslServer(
                            mechanism,
                            principal.name(),
                            principal.isByToken()
                                    ? Map.of(ScramLoginModule.TOKEN_AUTH_CONFIG, "true")
                                    : Map.of());
            case CompletedSaslServer builtIn -> withKafkaToken(builtIn);
            default -> server;
        };
    }

    private static SaslServer withKafkaToken(CompletedSaslServer server) {
        Map<String, Object> properties = new HashMap<>(server.properties());
        if (properties.get(CompletedSaslServer.TOKEN) instanceof BearerToken token) {
            properties.put(
                    CompletedSaslServer.TOKEN,
                    new BasicOAuthBearerToken(
                            token.value(),
                            token.scopes(),
                            token.expiresMs(),
                            token.subject(),
                            token.issuedMs()));
            properties.put(
                    SaslInternalConfigs.CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY,
                    token.expiresMs());
        }
        return new CompletedSaslServer(server.mechanism(), server.user(), properties);
    }
}
