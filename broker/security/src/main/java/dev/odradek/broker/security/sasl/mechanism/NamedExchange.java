package dev.odradek.broker.security.sasl.mechanism;

import java.util.function.Function;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/// A login at whose end somebody else names the client.
///
/// @param naming may also refuse the client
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
