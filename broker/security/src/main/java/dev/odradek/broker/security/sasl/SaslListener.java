package dev.odradek.broker.security.sasl;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The SASL configuration of one listener.
///
/// @param enabledMechanisms the enabled mechanisms, by name
/// @param frameBytesMax `sasl.server.max.receive.size`
/// @param failureDelayMs `connection.failed.authentication.delay.ms`
/// @param servesOldClients `odradek.legacy.requests`
/// @param onRepeatedNonce receives each client that has authenticated with that form of SCRAM
record SaslListener(
        Map<String, EnabledMechanism> enabledMechanisms,
        int frameBytesMax,
        int failureDelayMs,
        boolean servesOldClients,
        Consumer<OldClient> onRepeatedNonce,
        Clock clock)
        implements Authenticator.Factory {

    /// A mechanism that is enabled on the listener.
    ///
    /// @param maxReauthMs `connections.max.reauth.ms`; 0 if sessions do not expire
    /// @param workers the threads that evaluate tokens if the mechanism blocks
    record EnabledMechanism(ServerMechanism mechanism, long maxReauthMs, WorkerPool workers) {
        /// Returns the time until the client must re-authenticate, or [Long#MAX_VALUE] if it never
        /// has to.
        long sessionLifetimeMs(ServerExchange.Accepted accepted, long wallMs) {
            long credentialMs =
                    accepted.expiresMs() == ServerExchange.Accepted.NEVER
                            ? Long.MAX_VALUE
                            : Math.max(0, accepted.expiresMs() - wallMs);
            return Math.min(credentialMs, maxReauthMs > 0 ? maxReauthMs : Long.MAX_VALUE);
        }
    }

    SaslListener {
        enabledMechanisms = Map.copyOf(enabledMechanisms);
    }

    /// Returns the mechanism names in the order in which Kafka lists them, because clients show the
    /// list in error messages.
    List<String> names() {
        return new ArrayList<>(new HashSet<>(enabledMechanisms.keySet()));
    }

    @Override
    public Authenticator begin(ConnectionState connection, Authenticator.Gate gate) {
        return new SaslAuthenticator(this, connection, gate);
    }
}
