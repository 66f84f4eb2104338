package dev.odradek.broker.security.sasl.scram;

import dev.odradek.broker.peer.PeerAuthenticator.Step;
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

    /// The maximum iteration count that is accepted from a server. No real credential uses more,
    /// and a server that demanded more could tie up this node's CPU.
    private static final int MAX_ITERATIONS = 1_000_000;

    private final ScramMechanism mechanism;
    private final UserPassword credentials;
    private final RandomGenerator random;

    /// The most recently salted password, cached because all nodes of a cluster use the same salt.
    private volatile @Nullable Salted last;

    @SuppressWarnings("ArrayRecordComponent") // compared explicitly
    private record Salted(byte[] salt, int iterations, byte[] password) {}

    /// @param random must be cryptographically strong
    public ScramClient(ScramMechanism mechanism, UserPassword credentials, RandomGenerator random) {
        this.mechanism = mechanism;
        this.credentials = credentials;
        this.random = random;
    }

    @Override
    public Exchange begin(String host) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        return new Conversation(ScramMessage.encode(nonce));
    }

    private byte[] salted(byte[] salt, int iterations) {
        Salted cached = last;
        if (cached == null
                || cached.iterations() != iterations
                || !Arrays.equals(cached.salt(), salt)) {
            cached =
                    new Salted(
                            salt,
                            iterations,
                            mechanism.saltedPassword(credentials.password(), salt, iterations));
            last = cached;
        }
        return cached.password();
    }

    final class Conversation implements Exchange {
        private final String nonce;
        private final String first;
        private boolean started;
        private byte @Nullable [] signature;

        /// @param nonce the client's part of the nonce
        Conversation(String nonce) {
            this.nonce = nonce;
            this.first =
                    "n="
                            + ScramMessage.saslName(credentials.user())
                            + ",r="
                            + nonce
                            + (credentials.isToken() ? "," + ScramServer.TOKEN_AUTH_EXTENSION : "");
        }

        @Override
        public Step next(byte[] challenge) {
            if (!started) {
                started = true;
                return new Step.Send(ScramMessage.bytes(HEADER + first));
            }
            var message = new ScramMessage(challenge);
            return signature == null ? prove(message) : check(message, signature);
        }

        private Step prove(ScramMessage server) {
            String combinedNonce = server.value(0, 'r');
            byte[] salt = ScramMessage.decode(server.value(1, 's'));
            int iterations = number(server.value(2, 'i'));
            if (combinedNonce == null
                    || salt == null
                    || !combinedNonce.startsWith(nonce)
                    || combinedNonce.equals(nonce)) {
                return new Step.Fail(
                        "the server's first SCRAM message is invalid or does not match the"
                                + " client nonce");
            }
            if (iterations < ScramMechanism.ITERATIONS_MIN || iterations > MAX_ITERATIONS) {
                return new Step.Fail(
                        "the server requested "
                                + iterations
                                + " iterations of "
                                + mechanism.mechanismName()
                                + ", but the allowed range is "
                                + ScramMechanism.ITERATIONS_MIN
                                + " to "
                                + MAX_ITERATIONS);
            }
            String last =
                    "c=" + ScramMessage.encode(ScramMessage.bytes(HEADER)) + ",r=" + combinedNonce;
            byte[] messages = ScramMessage.bytes(first + "," + server.from(0) + "," + last);
            byte[] salted = salted(salt, iterations);
            ScramCredential credential = mechanism.credential(salt, salted, iterations);
            byte[] proof = mechanism.clientKey(salted);
            byte[] mask = mechanism.hmac(credential.storedKey(), messages);
            for (int i = 0; i < proof.length; i++) {
                proof[i] ^= mask[i];
            }
            signature = mechanism.hmac(credential.serverKey(), messages);
            return new Step.Send(ScramMessage.bytes(last + ",p=" + ScramMessage.encode(proof)));
        }

        private static Step check(ScramMessage server, byte[] signature) {
            byte[] serverSignature = ScramMessage.decode(server.value(0, 'v'));
            return serverSignature != null && MessageDigest.isEqual(serverSignature, signature)
                    ? new Step.Done()
                    : new Step.Fail(
                            "invalid SCRAM server signature: the server does not have the"
                                    + " credential of this node's user");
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
