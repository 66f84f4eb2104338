package dev.odradek.broker.security.sasl;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// How clients of one listener log in.
///
/// @param offers by the name of the mechanism
/// @param frameBytesMax `sasl.server.max.receive.size`
/// @param failureDelayMs `connection.failed.authentication.delay.ms`
record SaslListener(Map<String, Offer> offers, int frameBytesMax, int failureDelayMs, Clock clock)
        implements Authenticator.Factory {

    /// A mechanism that may be chosen.
    ///
    /// @param sessionMsMax `connections.max.reauth.ms`; 0 for sessions without an end
    /// @param workers judge the clients' tokens if the mechanism blocks
    record Offer(ServerMechanism mechanism, long sessionMsMax, WorkerPool workers) {
        /// Time until the client has to authenticate again; [Long#MAX_VALUE] for never.
        long sessionLifetimeMs(ServerExchange.Accepted accepted, long wallMs) {
            long credentialMs =
                    accepted.expiresMs() == ServerExchange.Accepted.NEVER
                            ? Long.MAX_VALUE
                            : Math.max(0, accepted.expiresMs() - wallMs);
            return Math.min(credentialMs, sessionMsMax > 0 ? sessionMsMax : Long.MAX_VALUE);
        }
    }

    SaslListener {
        offers = Map.copyOf(offers);
    }

    /// The names in the order in which Kafka lists them, since clients show the list to people.
    List<String> names() {
        return new ArrayList<>(new HashSet<>(offers.keySet()));
    }

    @Override
    public Authenticator begin(ConnectionState connection, Authenticator.Gate gate) {
        return new SaslAuthenticator(this, connection, gate);
    }
}
