package dev.odradek.broker.security.sasl.scram;

import dev.odradek.broker.peer.PeerLogin.Step;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.UserPassword;
import dev.odradek.metadata.ScramCredential;
import dev.odradek.metadata.ScramMechanism;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// SCRAM, as the one who logs in, and who wants the other side to prove that it knows the password,
/// too. Source: RFC 5802; the messages are those in [ScramServer.Exchange].
public final class ScramClient implements ClientMechanism {
    private static final String HEADER = "n,,";
    private static final int NONCE_BYTES = 18;

    /// Nobody asks for more, and a node that does would keep this one busy.
    private static final int ITERATIONS_MAX = 1_000_000;

    private final ScramMechanism mechanism;
    private final UserPassword who;
    private final RandomGenerator random;

    /// The last password that was salted: all nodes of a cluster ask for the same.
    private volatile @Nullable Salted last;

    @SuppressWarnings("ArrayRecordComponent") // compared by hand
    private record Salted(byte[] salt, int iterations, byte[] password) {}

    /// @param random nobody can guess what it yields
    public ScramClient(ScramMechanism mechanism, UserPassword who, RandomGenerator random) {
        this.mechanism = mechanism;
        this.who = who;
        this.random = random;
    }

    @Override
    public Exchange begin(String host) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        return new Conversation(ScramText.encoded(nonce));
    }

    private byte[] salted(byte[] salt, int iterations) {
        Salted known = last;
        if (known == null
                || known.iterations() != iterations
                || !Arrays.equals(known.salt(), salt)) {
            known =
                    new Salted(
                            salt,
                            iterations,
                            mechanism.saltedPassword(who.password(), salt, iterations));
            last = known;
        }
        return known.password();
    }

    final class Conversation implements Exchange {
        private final String nonce;
        private final String first;
        private boolean begun;
        private byte @Nullable [] signature;

        /// @param nonce this side's part of it
        Conversation(String nonce) {
            this.nonce = nonce;
            this.first =
                    "n="
                            + ScramText.saslName(who.user())
                            + ",r="
                            + nonce
                            + (who.isToken() ? "," + ScramServer.BY_TOKEN : "");
        }

        @Override
        public Step next(byte[] challenge) {
            if (!begun) {
                begun = true;
                return new Step.Send(ScramText.bytes(HEADER + first));
            }
            var message = new ScramText(challenge);
            return signature == null ? prove(message) : check(message, signature);
        }

        private Step prove(ScramText server) {
            String both = server.value(0, 'r');
            byte[] salt = ScramText.decoded(server.value(1, 's'));
            int iterations = number(server.value(2, 'i'));
            if (both == null || salt == null || !both.startsWith(nonce) || both.equals(nonce)) {
                return new Step.GiveUp("its first SCRAM message is no answer to this login");
            }
            if (iterations < ScramMechanism.ITERATIONS_MIN || iterations > ITERATIONS_MAX) {
                return new Step.GiveUp(
                        "it asks for "
                                + iterations
                                + " iterations of "
                                + mechanism.mechanismName()
                                + ", allowed are "
                                + ScramMechanism.ITERATIONS_MIN
                                + " to "
                                + ITERATIONS_MAX);
            }
            String last = "c=" + ScramText.encoded(ScramText.bytes(HEADER)) + ",r=" + both;
            byte[] messages = ScramText.bytes(first + "," + server.from(0) + "," + last);
            byte[] salted = salted(salt, iterations);
            ScramCredential credential = mechanism.credential(salt, salted, iterations);
            byte[] proof = mechanism.clientKey(salted);
            byte[] mask = mechanism.hmac(credential.storedKey(), messages);
            for (int i = 0; i < proof.length; i++) {
                proof[i] ^= mask[i];
            }
            signature = mechanism.hmac(credential.serverKey(), messages);
            return new Step.Send(ScramText.bytes(last + ",p=" + ScramText.encoded(proof)));
        }

        private static Step check(ScramText server, byte[] signature) {
            byte[] theirs = ScramText.decoded(server.value(0, 'v'));
            return theirs != null && MessageDigest.isEqual(theirs, signature)
                    ? new Step.Done()
                    : new Step.GiveUp("it does not know the password of this node's user");
        }

        private static int number(@Nullable String text) {
            try {
                return text == null ? -1 : Integer.parseInt(text);
            } catch (NumberFormatException _) {
                return -1;
            }
        }
    }
}
