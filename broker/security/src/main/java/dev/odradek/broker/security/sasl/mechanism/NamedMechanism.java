package dev.odradek.broker.security.sasl.mechanism;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.PrincipalBuilder;

/// A mechanism whose clients a class of the user's names. That may block, so all of it does.
public record NamedMechanism(String name, ServerMechanism mechanism, PrincipalBuilder builder)
        implements ServerMechanism {
    @Override
    public ServerExchange begin() {
        throw new IllegalStateException("nobody is named without a connection");
    }

    @Override
    public ServerExchange begin(ConnectionState connection) {
        ServerExchange exchange = mechanism.begin(connection);
        return new NamedExchange(exchange, accepted -> named(connection, exchange, accepted));
    }

    private ServerExchange.Verdict named(
            ConnectionState connection, ServerExchange exchange, ServerExchange.Accepted accepted) {
        try {
            PrincipalBuilder.Built built =
                    builder.build(connection, name, exchange.login(), accepted.principal());
            connection.builtAs(built);
            return new ServerExchange.Accepted(
                    accepted.token(), built.principal(), accepted.expiresMs());
        } catch (PrincipalBuilder.RefusedException e) {
            return new ServerExchange.Refused(null, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public boolean blocks() {
        return true;
    }
}
