package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.peer.PeerAuthenticator;
import dev.odradek.broker.security.sasl.CustomSasl;
import dev.odradek.broker.security.sasl.kerberos.HostNames;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.broker.security.sasl.scram.RepeatedNonceExchange;
import dev.odradek.metadata.ScramCredential;
import dev.odradek.wire.Principal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.security.authenticator.SaslInternalConfigs;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements SASL with custom callback handlers, logins and mechanisms, using Kafka's own classes.
/// Source: Kafka 4.3.1 SaslServerAuthenticator, SaslClientAuthenticator.
final class KafkaSasl implements CustomSasl, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(KafkaSasl.class);
    private static final String PROTOCOL = "kafka";
    private static final byte[] NOTHING = {};

    private final BrokerConfig config;
    private final List<SaslComponents> open = new CopyOnWriteArrayList<>();

    KafkaSasl(BrokerConfig config) {
        this.config = config;
    }

    private SaslComponents parts(String listener, String mechanism, SaslComponents.Role role) {
        SaslComponents parts =
                Plugin.withPluginClassLoader(
                        () -> SaslComponents.of(config, listener, mechanism, role));
        open.add(parts);
        return parts;
    }

    @Override
    public ServerMechanism server(String listener, String mechanism) {
        SaslComponents parts = parts(listener, mechanism, SaslComponents.Role.SERVER);
        String host = host(listener);
        var scram = dev.odradek.metadata.ScramMechanism.of(mechanism);
        boolean servesOldClients = config.get(OwnSettings.LEGACY_REQUESTS);
        return new ServerMechanism() {
            @Override
            public ServerExchange begin() {
                var exchange = new CustomServerExchange(parts, host);
                return scram != null && servesOldClients
                        ? new RepeatedNonceExchange(
                                exchange, scram, user -> credential(parts, user))
                        : exchange;
            }

            @Override
            public boolean blocks() {
                return true;
            }
        };
    }

    /// Calls the custom handler as Kafka's SCRAM server does.
    ///
    /// @return null if the user has no credential, or the handler fails
    private static @Nullable ScramCredential credential(SaslComponents parts, String user) {
        var callback = new ScramCredentialCallback();
        Callback[] callbacks = {new NameCallback("username", user), callback};
        var _ =
                Plugin.withPluginClassLoader(() -> {
                    try {
                        return parts.callAsSubject(() -> {
                            parts.handler().handle(callbacks);
                            return true;
                        });
                    } catch (Exception | LinkageError e) {
                        // The authentication then fails, which is logged.
                        log.debug("Failed to look up the credential of an old client", e);
                        return false;
                    }
                });
        var found = callback.scramCredential();
        return found == null
                ? null
                : new ScramCredential(
                        found.salt(), found.storedKey(), found.serverKey(), found.iterations());
    }

    /// Returns the advertised host name of the listener.
    private String host(String listener) {
        for (Listener each : config.listeners().advertisedBroker()) {
            if (each.name().equals(listener) && each.host() != null) {
                return each.host();
            }
        }
        return "localhost";
    }

    /// The server side of one client's authentication.
    private static final class CustomServerExchange implements ServerExchange {
        private final SaslComponents parts;
        private final String host;
        private @Nullable SaslServer server;
        private @Nullable String pendingFailure;

        CustomServerExchange(SaslComponents parts, String host) {
            this.parts = parts;
            this.host = host;
        }

        @Override
        public @Nullable SaslServer saslServer() {
            return server;
        }

        @Override
        public Outcome next(byte[] token) {
            return Plugin.withPluginClassLoader(() -> {
                try {
                    return parts.callAsSubject(() -> evaluate(token));
                } catch (AuthenticationException e) {
                    // The message of this exception is meant for the client.
                    return new Rejected(e.getMessage(), Plugin.describe(e));
                } catch (Exception | LinkageError | StackOverflowError e) {
                    // Kafka's patterns for SCRAM and OAUTHBEARER recurse for each character of a
                    // name.
                    return new Rejected(null, Plugin.describe(e));
                }
            });
        }

        @Override
        public @Nullable String pendingFailure() {
            return pendingFailure;
        }

        private Outcome evaluate(byte[] token) throws SaslException {
            SaslServer current = server == null ? create() : server;
            server = current;
            byte[] next = current.evaluateResponse(token);
            if (!current.isComplete()) {
                // The only OAUTHBEARER challenge is the error response. Source: RFC 7628 section
                // 3.2.2.
                if (next != null && parts.mechanism().equals("OAUTHBEARER")) {
                    pendingFailure = "invalid token: " + new String(next, StandardCharsets.UTF_8);
                }
                return new Challenge(next == null ? NOTHING : next);
            }
            Object expiresAt =
                    current.getNegotiatedProperty(
                            SaslInternalConfigs
                                    .CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY);
            return new Accepted(
                    next,
                    new Principal("User", current.getAuthorizationID(), isByToken(current)),
                    expiresAt instanceof Long ms ? ms : Accepted.NEVER);
        }

        private SaslServer create() throws SaslException {
            String service = PROTOCOL;
            String name = host;
            if (parts.isKerberos()) {
                // Use the service and host of this node's own Kerberos principal, because the
                // clients' tickets are issued for that principal.
                KerberosName own = KerberosName.parse(parts.principal());
                service = own.serviceName();
                name = own.hostName();
            }
            SaslServer created = SaslFactories.server(parts, service, name);
            if (created == null) {
                throw new SaslException(
                        "no security provider supports the mechanism; add one to"
                                + " security.providers");
            }
            return created;
        }

        private boolean isByToken(SaslServer finished) {
            return ScramMechanism.isScram(parts.mechanism())
                    && finished.getNegotiatedProperty(ScramLoginModule.TOKEN_AUTH_CONFIG)
                            instanceof String mark
                    && Boolean.parseBoolean(mark);
        }

        @Override
        public void dispose() {
            SaslServer last = server;
            if (last != null) {
                var _ =
                        Plugin.withPluginClassLoader(() -> {
                            try {
                                last.dispose();
                            } catch (SaslException | RuntimeException | LinkageError e) {
                                log.warn(
                                        "Failed to dispose of the {} SASL server: {}",
                                        parts.mechanism(),
                                        Plugin.describe(e));
                            }
                            return true;
                        });
            }
        }
    }

    @Override
    public ClientMechanism client(String listener, String mechanism) {
        SaslComponents parts = parts(listener, mechanism, SaslComponents.Role.CLIENT);
        return host -> new CustomClientExchange(parts, host);
    }

    @Override
    public void saslServer(String listener, String mechanism) {
        var _ = parts(listener, mechanism, SaslComponents.Role.LOGIN_ONLY);
    }

    /// The client side of one authentication of this node to another.
    private static final class CustomClientExchange implements ClientMechanism.Exchange {
        private final SaslComponents parts;
        private final String host;
        private @Nullable SaslClient client;

        CustomClientExchange(SaslComponents parts, String host) {
            this.parts = parts;
            this.host = host;
        }

        @Override
        public PeerAuthenticator.Step next(byte[] challenge) {
            return Plugin.withPluginClassLoader(() -> {
                try {
                    return parts.callAsSubject(() -> evaluate(challenge));
                } catch (Exception | LinkageError e) {
                    return new PeerAuthenticator.Step.Fail(Plugin.describe(e));
                }
            });
        }

        private PeerAuthenticator.Step evaluate(byte[] challenge) throws SaslException {
            SaslClient current = client;
            if (current == null) {
                current = SaslFactories.client(parts, HostNames.of(host));
                if (current == null) {
                    throw new SaslException(
                            "no security provider supports the mechanism "
                                    + parts.mechanism()
                                    + "; add one to security.providers");
                }
                client = current;
                byte[] first =
                        current.hasInitialResponse() ? current.evaluateChallenge(NOTHING) : null;
                return new PeerAuthenticator.Step.Send(first == null ? NOTHING : first);
            }
            if (current.isComplete()) {
                return new PeerAuthenticator.Step.Done();
            }
            byte[] next = current.evaluateChallenge(challenge);
            return next == null || (current.isComplete() && next.length == 0)
                    ? new PeerAuthenticator.Step.Done()
                    : new PeerAuthenticator.Step.Send(next);
        }
    }

    @Override
    public void close() {
        var _ =
                Plugin.withPluginClassLoader(() -> {
                    open.forEach(SaslComponents::close);
                    return true;
                });
    }
}
