package dev.odradek.broker.security.sasl;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.peer.PeerAuthenticator.Step;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.PrincipalBuilderMechanism;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.broker.security.sasl.mechanism.UserPassword;
import dev.odradek.broker.security.sasl.scram.ScramClient;
import dev.odradek.broker.security.sasl.scram.ScramServer;
import dev.odradek.metadata.ScramCredential;
import dev.odradek.metadata.ScramKey;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.wire.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Verifies user names and passwords with one SASL mechanism of a listener, for non-SASL protocols
/// in which the client sends both. This class runs the client side of the SASL exchange itself, so
/// the listener's plug-ins apply.
///
/// May be used on any thread except an event loop.
public final class PasswordLogin {
    private static final String PLAIN = "PLAIN";

    /// The maximum number of client tokens in one exchange. SCRAM, the longest exchange, needs two.
    private static final int MAX_TOKENS = 3;

    private final SaslListener.EnabledMechanism enabledMechanism;
    private final @Nullable ScramMechanism scram;
    private final Function<ScramKey, @Nullable ScramCredential> stored;
    private final Clock clock;
    private final RandomGenerator random;

    private PasswordLogin(
            SaslListener.EnabledMechanism enabledMechanism,
            @Nullable ScramMechanism scram,
            Function<ScramKey, @Nullable ScramCredential> stored,
            Clock clock,
            RandomGenerator random) {
        this.enabledMechanism = enabledMechanism;
        this.scram = scram;
        this.stored = stored;
        this.clock = clock;
        this.random = random;
    }

    /// Returns one instance for each password mechanism that is enabled on the listener, ordered by
    /// name.
    ///
    /// @param stored looks up the current SCRAM credential of a user
    /// @param random must be cryptographically strong
    public static List<PasswordLogin> of(
            Authenticator.Factory listener,
            Function<ScramKey, @Nullable ScramCredential> stored,
            RandomGenerator random) {
        var logins = new ArrayList<PasswordLogin>();
        if (listener instanceof SaslListener sasl) {
            new TreeMap<>(sasl.enabledMechanisms())
                    .forEach((name, enabledMechanism) -> {
                        ScramMechanism scram = ScramMechanism.of(name);
                        if (scram != null || name.equals(PLAIN)) {
                            logins.add(
                                    new PasswordLogin(
                                            enabledMechanism, scram, stored, sasl.clock(), random));
                        }
                    });
        }
        return logins;
    }

    /// Whether Kafka clients that use this mechanism never send the password itself.
    public boolean hidesPassword() {
        return scram != null;
    }

    /// Verifies the password. Blocks for milliseconds, or for as long as a plug-in takes.
    public LoginResult authenticate(ConnectionState connection, String user, String password) {
        var credentials = new UserPassword(user, password);
        // Read the stored credential before the exchange, so that the result is revoked if the
        // password changes during the exchange.
        BooleanSupplier isUnchanged = watchStoredCredential(user);
        ServerExchange.Outcome result = exchange(connection, credentials);
        if (!(result instanceof ServerExchange.Accepted accepted)) {
            return new LoginResult.Rejected(
                    result instanceof ServerExchange.Rejected rejection
                            ? rejection.reason()
                            : "the SASL exchange did not complete");
        }
        Principal principal = accepted.principal();
        long lifetimeMs = enabledMechanism.sessionLifetimeMs(accepted, clock.wallMs());
        if (isUnchanged != null) {
            return new VerifiedCredential(principal, lifetimeMs, isUnchanged, () -> true, clock);
        }
        // The credential is not in the cluster metadata, so the only way to recheck the password is
        // to repeat the exchange.
        BooleanSupplier isStillAccepted =
                () ->
                        exchange(connection, credentials) instanceof ServerExchange.Accepted again
                                && again.principal().equals(principal);
        return new VerifiedCredential(principal, lifetimeMs, () -> true, isStillAccepted, clock);
    }

    /// Returns a check of whether the user's SCRAM credential is unchanged since this call. Returns
    /// null if the mechanism does not take its credentials from the cluster metadata.
    private @Nullable BooleanSupplier watchStoredCredential(String user) {
        ServerMechanism server =
                enabledMechanism.mechanism() instanceof PrincipalBuilderMechanism named
                        ? named.mechanism()
                        : enabledMechanism.mechanism();
        if (scram == null || !(server instanceof ScramServer)) {
            return null;
        }
        var key = new ScramKey(user, scram.type());
        ScramCredential credential = stored.apply(key);
        return () -> credential != null && credential.equals(stored.apply(key));
    }

    /// Runs the exchange and returns its final result, or null if it did not complete.
    private ServerExchange.@Nullable Outcome exchange(
            ConnectionState connection, UserPassword credentials) {
        ClientMechanism mechanism =
                scram == null
                        ? new PlainClient(credentials)
                        : new ScramClient(scram, credentials, random);
        ClientMechanism.Exchange client = mechanism.begin("");
        ServerExchange server = enabledMechanism.mechanism().begin(connection);
        try {
            byte[] challenge = {};
            for (int i = 0; i < MAX_TOKENS; i++) {
                if (!(client.next(challenge) instanceof Step.Send(byte[] token))) {
                    return null;
                }
                ServerExchange.Outcome result = server.next(token);
                if (!(result instanceof ServerExchange.Challenge next)) {
                    return result;
                }
                challenge = next.token();
            }
            return null;
        } finally {
            server.dispose();
        }
    }
}
