package dev.odradek.broker.security.sasl.scram;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.peer.PeerAuthenticator.Step;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Accepted;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Challenge;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Outcome;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Rejected;
import dev.odradek.broker.security.sasl.mechanism.UserPassword;
import dev.odradek.metadata.ScramCredential;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.wire.Principal;
import java.util.Base64;
import java.util.Map;
import java.util.Random;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the SCRAM client and server against the example in RFC 7677 and against Kafka's
/// implementation.
class ScramTest {
    private static final String SERVER_NONCE = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String NONCE = "rOprNGfwEbeRWgbNEkqO" + SERVER_NONCE;
    private static final String FIRST = "n,,n=user,r=rOprNGfwEbeRWgbNEkqO";
    private static final String SERVER_FIRST = "r=" + NONCE + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";
    private static final String PROOF = "dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
    private static final String FINAL = "c=biws,r=" + NONCE + ",p=" + PROOF;
    private static final String SERVER_FINAL = "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=";

    /// User names with and without characters that need escaping.
    private static final String[] NAMES = {"alice", "a=b,c", "=2C"};

    private static ScramCredential credential(ScramMechanism mechanism, String password) {
        byte[] salt = Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==");
        return mechanism.credential(salt, mechanism.saltedPassword(password, salt, 4096), 4096);
    }

    private static ServerExchange server() {
        ScramCredential pencil = credential(ScramMechanism.SHA_256, "pencil");
        return new ScramServer(
                ScramMechanism.SHA_256,
                user -> user.equals("user") ? pencil : null,
                ScramServer.NO_TOKENS,
                "cluster",
                new Random(1),
                false)
        .new Exchange(SERVER_NONCE);
    }

    private static String text(Outcome outcome) {
        return switch (outcome) {
            case Challenge challenge -> new String(challenge.token(), UTF_8);
            case Accepted accepted -> new String(accepted.token(), UTF_8);
            case Rejected rejected -> "rejected: " + rejected.errorMessage();
        };
    }

    private static Outcome send(ServerExchange server, String message) {
        return server.next(message.getBytes(UTF_8));
    }

    @Test
    void serverMatchesRfcExample() {
        ServerExchange server = server();

        assertThat(text(send(server, FIRST))).isEqualTo(SERVER_FIRST);
        Outcome last = send(server, FINAL);

        assertThat(text(last)).isEqualTo(SERVER_FINAL);
        assertThat(last)
                .isInstanceOfSatisfying(
                        Accepted.class,
                        accepted ->
                                assertThat(accepted.principal())
                                        .isEqualTo(new Principal("User", "user")));
    }

    @Test
    void clientMatchesRfcExample() {
        ClientMechanism.Exchange client = rfcClient();

        assertThat(sent(client, "")).isEqualTo(FIRST);
        assertThat(sent(client, SERVER_FIRST)).isEqualTo(FINAL);
        assertThat(client.next(SERVER_FINAL.getBytes(UTF_8))).isInstanceOf(Step.Done.class);
    }

    private static ClientMechanism.Exchange rfcClient() {
        return new ScramClient(
                ScramMechanism.SHA_256, new UserPassword("user", "pencil"), new Random(1))
        .new Conversation("rOprNGfwEbeRWgbNEkqO");
    }

    private static String sent(ClientMechanism.Exchange client, String challenge) {
        return client.next(challenge.getBytes(UTF_8)) instanceof Step.Send(byte[] token)
                ? new String(token, UTF_8)
                : "nothing";
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "x",
                "n",
                "n,,",
                "n,,n=user",
                "n,,r=rOprNGfwEbeRWgbNEkqO,n=user",
                "n,,n=,r=rOprNGfwEbeRWgbNEkqO",
                "n,,n=us=er,r=rOprNGfwEbeRWgbNEkqO",
                "p=tls-unique,,n=user,r=rOprNGfwEbeRWgbNEkqO",
                "n,,m=extension,n=user,r=rOprNGfwEbeRWgbNEkqO",
                FINAL
            })
    void rejectsInvalidClientFirstMessage(String message) {
        assertThat(text(send(server(), message))).isEqualTo("rejected: null");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                FIRST,
                "c=biws,r=" + NONCE,
                "c=biws,r=" + NONCE + ",p=",
                "c=biws,r=" + NONCE + ",p=????",
                "c=biws,r=" + NONCE + ",p=AAAA",
                "c=biws,r=" + NONCE + ",p=AHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=",
                "c=biws,r=rOprNGfwEbeRWgbNEkqO,p=" + PROOF,
                "c=biws,r=" + NONCE + "0,p=" + PROOF,
                "c=eSws,r=" + NONCE + ",p=" + PROOF
            })
    void rejectsInvalidClientFinalMessage(String message) {
        ServerExchange server = server();
        send(server, FIRST);

        assertThat(text(send(server, message))).isEqualTo("rejected: null");
    }

    @ParameterizedTest
    @CsvSource({
        "true, pencil, CS, v=",
        "true, pencil, CCS, v=",
        "true, wrong, CCS, rejected: invalid password",
        "true, pencil, CC, rejected: the nonce",
        "true, pencil, xCS, rejected: the nonce",
        "true, pencil, CCCS, rejected: the nonce",
        "true, pencil, CSCS, rejected: the nonce",
        "false, pencil, CS, v=",
        "false, pencil, CCS, rejected: the client repeats its nonce"
    })
    void acceptsExactlyTheRepeatedNonceOfOldClients(
            boolean servesOldClients, String password, String nonce, String expected) {
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            ScramCredential pencil = credential(mechanism, "pencil");
            ServerExchange server =
                    new ScramServer(
                                    mechanism,
                                    _ -> pencil,
                                    ScramServer.NO_TOKENS,
                                    "cluster",
                                    new Random(1),
                                    servesOldClients)
                            .begin();

            assertThat(
                            OldScramClient.exchange(
                                    OldScramClient.to(server), mechanism, "user", password, nonce))
                    .startsWith(expected);
            assertThat(server.hasRepeatedNonce()).isEqualTo(nonce.equals("CCS"));
        }
    }

    @Test
    void rejectsAuthorizationIdOfAnotherUser() {
        assertThat(text(send(server(), "n,a=admin,n=user,r=rOprNGfwEbeRWgbNEkqO")))
                .isEqualTo(
                        "rejected: Authentication failed: Client requested an authorization id that"
                                + " is different from username");
    }

    /// Repeated attempts must not reveal whether a user exists.
    @Test
    void unknownUserGetsStableFakeChallenge() {
        String first = text(send(server(), "n,,n=ghost,r=rOprNGfwEbeRWgbNEkqO"));
        ServerExchange again = server();

        assertThat(text(send(again, "n,,n=ghost,r=rOprNGfwEbeRWgbNEkqO"))).isEqualTo(first);
        assertThat(first).startsWith("r=" + NONCE + ",s=").endsWith(",i=4096");
        assertThat(text(send(again, FINAL))).isEqualTo("rejected: null");
        assertThat(text(send(server(), "n,,n=other,r=rOprNGfwEbeRWgbNEkqO"))).isNotEqualTo(first);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "e=other-error",
                "r=stranger,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096",
                "r=rOprNGfwEbeRWgbNEkqO,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096",
                "r=" + NONCE + ",s=?,i=4096",
                "r=" + NONCE + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4095",
                "r=" + NONCE + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=2000000000",
                "r=" + NONCE + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=many"
            })
    void clientRejectsInvalidServerFirstMessage(String message) {
        ClientMechanism.Exchange client = rfcClient();
        client.next(new byte[0]);

        assertThat(client.next(message.getBytes(UTF_8))).isInstanceOf(Step.Fail.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "e=invalid-proof", "v=AAAA", "v=?"})
    void clientRequiresValidServerSignature(String message) {
        ClientMechanism.Exchange client = rfcClient();
        client.next(new byte[0]);
        client.next(SERVER_FIRST.getBytes(UTF_8));

        assertThat(client.next(message.getBytes(UTF_8))).isInstanceOf(Step.Fail.class);
    }

    @ParameterizedTest
    @EnumSource(ScramMechanism.class)
    void authenticatesKafkaClient(ScramMechanism mechanism) throws Exception {
        for (String name : NAMES) {
            ScramCredential credential = credential(mechanism, "geheim");
            ServerExchange server =
                    new ScramServer(
                                    mechanism,
                                    user -> user.equals(name) ? credential : null,
                                    ScramServer.NO_TOKENS,
                                    "cluster",
                                    new Random(1),
                                    false)
                            .begin();
            var client = new ScramSaslClient(toKafka(mechanism), credentialsHandler(name));

            Outcome outcome = server.next(client.evaluateChallenge(new byte[0]));
            while (outcome instanceof Challenge(byte[] token)) {
                outcome = server.next(client.evaluateChallenge(token));
            }

            assertThat(outcome).isInstanceOf(Accepted.class);
            client.evaluateChallenge(((Accepted) outcome).token());
            assertThat(client.isComplete()).isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource(ScramMechanism.class)
    void authenticatesToKafkaServer(ScramMechanism mechanism) throws Exception {
        var credential = new ScramFormatter(toKafka(mechanism)).generateCredential("geheim", 8192);
        for (String name : NAMES) {
            var server =
                    new ScramSaslServer(
                            toKafka(mechanism),
                            Map.of(),
                            callbacks -> {
                                if (((NameCallback) callbacks[0]).getDefaultName().equals(name)) {
                                    ((ScramCredentialCallback) callbacks[1])
                                            .scramCredential(credential);
                                }
                            });
            ClientMechanism.Exchange client =
                    new ScramClient(mechanism, new UserPassword(name, "geheim"), new Random(1))
                            .begin("localhost");

            Step step = client.next(new byte[0]);
            while (step instanceof Step.Send(byte[] token)) {
                step = client.next(server.evaluateResponse(token));
            }

            assertThat(step).isInstanceOf(Step.Done.class);
            assertThat(server.getAuthorizationID()).isEqualTo(name);
        }
    }

    private static org.apache.kafka.common.security.scram.internals.ScramMechanism toKafka(
            ScramMechanism mechanism) {
        return org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                mechanism.mechanismName());
    }

    private static CallbackHandler credentialsHandler(String name) {
        return callbacks -> {
            for (Callback callback : callbacks) {
                switch (callback) {
                    case NameCallback request -> request.setName(name);
                    case PasswordCallback request -> request.setPassword("geheim".toCharArray());
                    default -> throw new UnsupportedCallbackException(callback);
                }
            }
        };
    }
}
