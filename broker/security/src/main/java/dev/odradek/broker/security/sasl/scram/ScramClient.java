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

/// The client side of SCRAM, which also verifies that the server knows the credential. Source: RFC
/// 5802; the messages are shown at [ScramServer.Exchange].
public final class ScramClient implements ClientMechanism {
    private static final String HEADER = "n,,";
    private static final int NONCE_BYTES = 18;

    /// No real credential uses more iterations, and a server that demanded more could tie up this
    /// node's CPU.
    private static final int ITERATIONS_MAX = 1_000_000;

    private final ScramMechanism mechanism;
    private final UserPassword who;
    private final RandomGenerator random;

    /// The most recently salted password, cached because all nodes of a cluster use the same salt.
    private volatile @Nullable Salted last;

    @SuppressWarnings("ArrayRecordComponent") // compared explicitly
    private record Salted(byte[] salt, int iterations, byte[] password) {}

    /// @param random must be cryptographically strong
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

        /// @param nonce the client's part of the nonce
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
                return new Step.GiveUp("the server's first SCRAM message is invalid or does not match the" + " client nonce");
            }
            if (iterations < ScramMechanism.ITERATIONS_MIN || iterations > ITERATIONS_MAX) {
                return new Step.GiveUp(
                        "the server requested " + iterations + " iterations of " + mechanism.mechanismName() + ", but the allowed range is " + ScramMechanism.ITERATIONS_MIN + " to " + ITERATIONS_MAX);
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
                    : new Step.GiveUp("invalid SCRAM server signature: the server does not have the" + " credential of this node's user");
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
