package dev.odradek.broker.security.sasl.mechanism;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.PrincipalBuilder;

/// A mechanism whose principals come from a custom principal builder. The builder may block, so the
/// whole mechanism counts as blocking.
public record PrincipalBuilderMechanism(
        String name, ServerMechanism mechanism, PrincipalBuilder builder)
        implements ServerMechanism {
    @Override
    public ServerExchange begin() {
        throw new IllegalStateException("A custom principal builder requires a connection");
    }

    @Override
    public ServerExchange begin(ConnectionState connection) {
        ServerExchange exchange = mechanism.begin(connection);
        return new PrincipalMappingExchange(
                exchange, accepted -> buildPrincipal(connection, exchange, accepted));
    }

    private ServerExchange.Outcome buildPrincipal(
            ConnectionState connection, ServerExchange exchange, ServerExchange.Accepted accepted) {
        try {
            PrincipalBuilder.CustomPrincipal built =
                    builder.build(connection, name, exchange.saslServer(), accepted.principal());
            connection.setCustomPrincipal(built);
            return new ServerExchange.Accepted(
                    accepted.token(), built.principal(), accepted.expiresMs());
        } catch (PrincipalBuilder.PrincipalRejectedException e) {
            return new ServerExchange.Rejected(null, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public boolean blocks() {
        return true;
    }
}
