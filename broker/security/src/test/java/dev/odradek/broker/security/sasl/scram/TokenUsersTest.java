package dev.odradek.broker.security.sasl.scram;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.peer.PeerAuthenticator.Step;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Accepted;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Challenge;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Outcome;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Rejected;
import dev.odradek.broker.security.sasl.mechanism.UserPassword;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.metadata.TokenSecret;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.Principal;
import dev.odradek.wire.metadata.DelegationTokenRecord;
import java.util.Map;
import java.util.Random;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests delegation token authentication against Kafka's own SCRAM classes.
class TokenUsersTest {
    private static final String ID = "MRdOpAUpSsuVWPgpWHuZYw";
    private static final TokenSecret SECRET = requireNonNull(TokenSecret.of("secret"));
    private static final String HMAC = SECRET.password(ID);
    private static final long END_MS = SimClock.WALL_START_MS + 1_000;

    private final SimClock clock = new SimClock();
    private ClusterImage image = image();

    private static ClusterImage image() {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        delta.replay(
                VersionedRecord.of(
                        new DelegationTokenRecord()
                                .tokenId(ID)
                                .owner("User:CN=ann,O=org")
                                .requester("User:ben")
                                .maxTimestamp(END_MS + 1_000)
                                .expirationTimestamp(END_MS),
                        0));
        return delta.apply(Provenance.NONE);
    }

    private ScramServer server(ScramMechanism mechanism) {
        return new ScramServer(
                mechanism,
                _ -> null,
                new DelegationTokenCredentials(mechanism, SECRET, () -> image, clock),
                "cluster",
                new Random(1));
    }

    private static Outcome logIn(
            ScramServer server, ScramMechanism mechanism, String password, String tokenAuth)
            throws Exception {
        var client = new ScramSaslClient(kafkas(mechanism), answers(password, tokenAuth));
        ServerExchange exchange = server.begin();
        Outcome verdict = exchange.next(client.evaluateChallenge(new byte[0]));
        while (verdict instanceof Challenge(byte[] token)) {
            verdict = exchange.next(client.evaluateChallenge(token));
        }
        if (verdict instanceof Accepted accepted) {
            client.evaluateChallenge(accepted.token());
            assertThat(client.isComplete()).isTrue();
        }
        return verdict;
    }

    private static CallbackHandler answers(String password, String tokenAuth) {
        return callbacks -> {
            for (Callback callback : callbacks) {
                switch (callback) {
                    case NameCallback asked -> asked.setName(ID);
                    case PasswordCallback asked -> asked.setPassword(password.toCharArray());
                    case ScramExtensionsCallback asked ->
                            asked.extensions(Map.of("tokenauth", tokenAuth));
                    default -> throw new UnsupportedCallbackException(callback);
                }
            }
        };
    }

    private static org.apache.kafka.common.security.scram.internals.ScramMechanism kafkas(
            ScramMechanism mechanism) {
        return org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                mechanism.mechanismName());
    }

    @ParameterizedTest
    @EnumSource(ScramMechanism.class)
    void whoHasATokenIsItsOwnerUntilItEnds(ScramMechanism mechanism) throws Exception {
        ScramServer server = server(mechanism);

        for (String tokenAuth : new String[] {"true", "TRUE"}) {
            assertThat(logIn(server, mechanism, HMAC, tokenAuth))
                    .isInstanceOfSatisfying(
                            Accepted.class,
                            accepted -> {
                                assertThat(accepted.principal())
                                        .isEqualTo(new Principal("User", "CN=ann,O=org"));
                                assertThat(accepted.principal().isByToken()).isTrue();
                                assertThat(accepted.expiresMs()).isEqualTo(END_MS);
                            });
        }
    }

    @Test
    void nobodyLogsInByAWrongHmacOrATokenThatIsNone() throws Exception {
        ScramMechanism mechanism = ScramMechanism.SHA_256;
        ScramServer server = server(mechanism);

        assertThat(logIn(server, mechanism, SECRET.password("other"), "true"))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        refused -> {
                            assertThat(refused.errorMessage()).isNull();
                            assertThat(refused.reason()).contains(ID).doesNotContain(HMAC);
                        });
        // Without the tokenauth extension, the token ID is treated as the name of an unknown user.
        assertThat(logIn(server, mechanism, HMAC, "false")).isInstanceOf(Rejected.class);

        clock.skewWallMs(1_001);
        assertThat(logIn(server, mechanism, HMAC, "true")).isInstanceOf(Rejected.class);
        clock.skewWallMs(0);
        assertThat(logIn(server, mechanism, HMAC, "true")).isInstanceOf(Accepted.class);
        image = ClusterImage.EMPTY;
        assertThat(logIn(server, mechanism, HMAC, "true")).isInstanceOf(Rejected.class);
    }

    @ParameterizedTest
    @EnumSource(ScramMechanism.class)
    void thisNodeLogsInAtKafkaByToken(ScramMechanism mechanism) throws Exception {
        var kept = new ScramFormatter(kafkas(mechanism)).generateCredential(HMAC, 4096);
        var server =
                new ScramSaslServer(
                        kafkas(mechanism),
                        Map.of(),
                        callbacks -> {
                            var asked = (DelegationTokenCredentialCallback) callbacks[1];
                            asked.scramCredential(kept);
                            asked.tokenOwner("ann");
                        });
        ClientMechanism.Exchange client =
                new ScramClient(mechanism, new UserPassword(ID, HMAC, true), new Random(1))
                        .begin("localhost");

        Step step = client.next(new byte[0]);
        while (step instanceof Step.Send(byte[] token)) {
            step = client.next(server.evaluateResponse(token));
        }

        assertThat(step).isInstanceOf(Step.Done.class);
        assertThat(server.getAuthorizationID()).isEqualTo("ann");
    }
}
