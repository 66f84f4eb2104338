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
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.metadata.DelegationTokenRecord;
import dev.odradek.wire.metadata.RemoveDelegationTokenRecord;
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
class DelegationTokenCredentialsTest {
    private static final String ID = "MRdOpAUpSsuVWPgpWHuZYw";
    private static final TokenSecret SECRET = requireNonNull(TokenSecret.of("secret"));
    private static final String HMAC = SECRET.password(ID);
    private static final long EXPIRY_MS = SimClock.WALL_START_MS + 1_000;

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
                                .maxTimestamp(EXPIRY_MS + 1_000)
                                .expirationTimestamp(EXPIRY_MS),
                        0));
        return delta.apply(Provenance.NONE);
    }

    private DelegationTokenCredentials credentials(ScramMechanism mechanism) {
        return new DelegationTokenCredentials(mechanism, SECRET, () -> image, clock);
    }

    private ScramServer server(ScramMechanism mechanism) {
        return new ScramServer(
                mechanism, _ -> null, credentials(mechanism), "cluster", new Random(1), true);
    }

    private static Outcome authenticate(
            ScramServer server, ScramMechanism mechanism, String password, String tokenAuth)
            throws Exception {
        var client =
                new ScramSaslClient(toKafka(mechanism), credentialsHandler(password, tokenAuth));
        ServerExchange exchange = server.begin();
        Outcome outcome = exchange.next(client.evaluateChallenge(new byte[0]));
        while (outcome instanceof Challenge(byte[] token)) {
            outcome = exchange.next(client.evaluateChallenge(token));
        }
        if (outcome instanceof Accepted accepted) {
            client.evaluateChallenge(accepted.token());
            assertThat(client.isComplete()).isTrue();
        }
        return outcome;
    }

    private static CallbackHandler credentialsHandler(String password, String tokenAuth) {
        return callbacks -> {
            for (Callback callback : callbacks) {
                switch (callback) {
                    case NameCallback request -> request.setName(ID);
                    case PasswordCallback request -> request.setPassword(password.toCharArray());
                    case ScramExtensionsCallback request ->
                            request.extensions(Map.of("tokenauth", tokenAuth));
                    default -> throw new UnsupportedCallbackException(callback);
                }
            }
        };
    }

    private static org.apache.kafka.common.security.scram.internals.ScramMechanism toKafka(
            ScramMechanism mechanism) {
        return org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                mechanism.mechanismName());
    }

    @ParameterizedTest
    @EnumSource(ScramMechanism.class)
    void tokenAuthenticatesAsOwnerUntilExpiry(ScramMechanism mechanism) throws Exception {
        ScramServer server = server(mechanism);

        for (String tokenAuth : new String[] {"true", "TRUE"}) {
            assertThat(authenticate(server, mechanism, HMAC, tokenAuth))
                    .isInstanceOfSatisfying(
                            Accepted.class,
                            accepted -> {
                                assertThat(accepted.principal())
                                        .isEqualTo(new Principal("User", "CN=ann,O=org"));
                                assertThat(accepted.principal().isByToken()).isTrue();
                                assertThat(accepted.expiresMs()).isEqualTo(EXPIRY_MS);
                            });
        }
    }

    @Test
    void rejectsInvalidHmacAndExpiredOrUnknownToken() throws Exception {
        ScramMechanism mechanism = ScramMechanism.SHA_256;
        ScramServer server = server(mechanism);

        assertThat(authenticate(server, mechanism, SECRET.password("other"), "true"))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> {
                            assertThat(rejected.errorMessage()).isNull();
                            assertThat(rejected.reason()).contains(ID).doesNotContain(HMAC);
                        });
        // Without the tokenauth extension, the token ID is treated as the name of an unknown user.
        assertThat(authenticate(server, mechanism, HMAC, "false")).isInstanceOf(Rejected.class);

        clock.skewWallMs(1_001);
        assertThat(authenticate(server, mechanism, HMAC, "true")).isInstanceOf(Rejected.class);
        clock.skewWallMs(0);
        assertThat(authenticate(server, mechanism, HMAC, "true")).isInstanceOf(Accepted.class);
        image = ClusterImage.EMPTY;
        assertThat(authenticate(server, mechanism, HMAC, "true")).isInstanceOf(Rejected.class);
    }

    @Test
    void cachedCredentialsEqualComputedOnes() {
        var random = new Random(1);
        DelegationTokenCredentials cached = credentials(ScramMechanism.SHA_256);
        for (int step = 0; step < 40; step++) {
            String id = "token" + random.nextInt(2);
            var delta = new ImageDelta(image);
            delta.replay(VersionedRecord.of(change(id, random), 0));
            image = delta.apply(Provenance.NONE);
            clock.skewWallMs(random.nextInt(1_500));
            byte[] salt = ScramMessage.bytes(id);

            assertThat(cached.account(id, salt))
                    .as("step %d", step)
                    .usingRecursiveComparison()
                    .isEqualTo(credentials(ScramMechanism.SHA_256).account(id, salt));
        }
    }

    /// Creates, renews or deletes a token.
    private Message change(String id, Random random) {
        return image.tokens().containsKey(id) && random.nextInt(3) == 0
                ? new RemoveDelegationTokenRecord().tokenId(id)
                : new DelegationTokenRecord()
                        .tokenId(id)
                        .owner("User:owner" + random.nextInt(2))
                        .requester("User:ben")
                        .maxTimestamp(EXPIRY_MS + 1_000)
                        .expirationTimestamp(EXPIRY_MS + random.nextInt(-500, 500));
    }

    @ParameterizedTest
    @EnumSource(ScramMechanism.class)
    void authenticatesToKafkaServerWithToken(ScramMechanism mechanism) throws Exception {
        var credential = new ScramFormatter(toKafka(mechanism)).generateCredential(HMAC, 4096);
        var server =
                new ScramSaslServer(
                        toKafka(mechanism),
                        Map.of(),
                        callbacks -> {
                            var request = (DelegationTokenCredentialCallback) callbacks[1];
                            request.scramCredential(credential);
                            request.tokenOwner("ann");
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
