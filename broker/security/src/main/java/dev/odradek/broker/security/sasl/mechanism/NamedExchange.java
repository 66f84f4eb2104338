package dev.odradek.broker.security.sasl.mechanism;

import java.util.function.Function;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// An exchange whose authenticated principal is mapped by another function when it succeeds.
///
/// @param naming maps the principal; may also reject the client
public record NamedExchange(
        ServerExchange exchange, Function<ServerExchange.Accepted, ServerExchange.Verdict> naming)
        implements ServerExchange {
    @Override
    public Verdict next(byte[] token) {
        Verdict verdict = exchange.next(token);
        return verdict instanceof Accepted accepted ? naming.apply(accepted) : verdict;
    }

    @Override
    public @Nullable SaslServer login() {
        return exchange.login();
    }

    @Override
    public @Nullable String pendingFailure() {
        return exchange.pendingFailure();
    }

    @Override
    public void dispose() {
        exchange.dispose();
    }
}
