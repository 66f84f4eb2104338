package dev.odradek.broker.security.sasl.mechanism;

import java.util.function.Function;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// Wraps an exchange, and maps the authenticated principal when authentication succeeds.
///
/// @param mapper maps the principal; may also reject the client
public record PrincipalMappingExchange(
        ServerExchange exchange, Function<ServerExchange.Accepted, ServerExchange.Outcome> mapper)
        implements ServerExchange {
    @Override
    public Outcome next(byte[] token) {
        Outcome result = exchange.next(token);
        return result instanceof Accepted accepted ? mapper.apply(accepted) : result;
    }

    @Override
    public @Nullable SaslServer saslServer() {
        return exchange.saslServer();
    }

    @Override
    public @Nullable String pendingFailure() {
        return exchange.pendingFailure();
    }

    @Override
    public boolean hasRepeatedNonce() {
        return exchange.hasRepeatedNonce();
    }

    @Override
    public void dispose() {
        exchange.dispose();
    }
}
