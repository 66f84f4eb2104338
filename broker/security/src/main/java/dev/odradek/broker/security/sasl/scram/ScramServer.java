package dev.odradek.broker.security.sasl.scram;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.metadata.ScramCredential;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.wire.Principal;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The server side of SCRAM. The cluster stores credentials that verify a password, not the
/// password itself. Source: RFC 5802; Kafka 4.3.1 ScramSaslServer.
public final class ScramServer implements ServerMechanism {
    private static final int NONCE_BYTES = 18;
    private static final int DECOY_SALT_BYTES = 16;

    /// The SCRAM extension that a Kafka client adds to its first message to authenticate with a
    /// delegation token.
    static final String TOKEN_AUTH_EXTENSION = "tokenauth=true";

    /// The token lookup for a cluster without delegation tokens.
    public static final Tokens NO_TOKENS = (_, _) -> null;

    private final ScramMechanism mechanism;
    private final Users users;
    private final Tokens tokens;
    private final String clusterId;
    private final RandomGenerator random;
    private final boolean servesOldClients;

    /// Looks up the credentials of users. Thread-safe.
    public interface Users {
        /// Returns the user's credential for this mechanism, or null if the user has none.
        @Nullable ScramCredential credential(String name);
    }

    /// Looks up the delegation tokens with which a client may authenticate instead of a user name.
    /// Thread-safe.
    public interface Tokens {
        /// Returns the account of a token, or null if the token does not exist or has expired.
        ///
        /// @param salt the salt for the token's credential
        @Nullable Account account(String tokenId, byte[] salt);
    }

    /// A credential, and the principal of a client that proves knowledge of its password.
    ///
    /// @param expiresMs the expiry time in ms since the epoch, or [Accepted#NEVER]
    record Account(ScramCredential credential, Principal principal, long expiresMs) {}

    /// Creates a server that authenticates users and delegation tokens.
    ///
    /// @param clusterId the HMAC key from which the fake credentials of unknown users are derived
    ///   (see [#decoy]); unauthenticated clients do not know it
    /// @param random must be cryptographically strong
    /// @param servesOldClients whether to accept a [RepeatedNonce]
    public ScramServer(
            ScramMechanism mechanism,
            Users users,
            Tokens tokens,
            String clusterId,
            RandomGenerator random,
            boolean servesOldClients) {
        this.mechanism = mechanism;
        this.users = users;
        this.tokens = tokens;
        this.clusterId = clusterId;
        this.random = random;
        this.servesOldClients = servesOldClients;
    }

    @Override
    public ServerExchange begin() {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        return new Exchange(ScramMessage.encode(nonce));
    }

    /// Returns true if delegation tokens are enabled, because a token's credential is computed on
    /// first use, which takes milliseconds.
    @Override
    public boolean blocks() {
        return !tokens.equals(NO_TOKENS);
    }

    private Account account(String user, boolean isToken) {
        if (isToken) {
            ScramCredential decoy = decoy(user);
            Account token = tokens.account(user, decoy.salt());
            return token == null ? new Account(decoy, Principal.ANONYMOUS, 0) : token;
        }
        ScramCredential credential = users.credential(user);
        return new Account(
                credential == null ? decoy(user) : credential,
                new Principal("User", user),
                ServerExchange.Accepted.NEVER);
    }

    /// Whether a client's first message has the `tokenauth` extension, which follows the standard
    /// attributes.
    private static boolean isTokenAuth(ScramMessage first) {
        for (int i = 4; i < first.size(); i++) {
            if (first.part(i).equalsIgnoreCase(TOKEN_AUTH_EXTENSION)) {
                return true;
            }
        }
        return false;
    }

    /// Returns a fake credential for an unknown user, to prevent user enumeration. It is the same
    /// for every attempt and on every node, and looks as if `kafka-configs.sh` had created it. No
    /// password matches it.
    private ScramCredential decoy(String user) {
        byte[] secret = mechanism.hmac(ScramMessage.bytes(clusterId), ScramMessage.bytes(user));
        String salt =
                new BigInteger(1, Arrays.copyOf(secret, DECOY_SALT_BYTES))
                        .toString(Character.MAX_RADIX);
        return new ScramCredential(
                ScramMessage.bytes(salt), secret, secret, ScramMechanism.ITERATIONS_MIN);
    }

    /// The messages of one exchange:
    ///
    /// ```
    /// client: n,,n=alice,r=<nonce>               server: r=<nonce><ours>,s=<salt>,i=<iterations>
    /// client: c=biws,r=<nonce><ours>,p=<proof>   server: v=<signature>
    /// ```
    final class Exchange implements ServerExchange {
        private final String serverNonce;
        private @Nullable FirstRound firstRound;
        private boolean hasRepeatedNonce;

        /// The state that the first two messages establish.
        ///
        /// @param failureReason the reason to log if the proof is wrong
        private record FirstRound(
                String failureReason,
                Account account,
                String clientNonce,
                String header,
                String messages) {}

        /// @param serverNonce the server's part of the nonce
        Exchange(String serverNonce) {
            this.serverNonce = serverNonce;
        }

        @Override
        public Outcome next(byte[] token) {
            var message = new ScramMessage(token);
            return firstRound == null ? onFirst(message) : onFinal(message, firstRound);
        }

        @Override
        public boolean hasRepeatedNonce() {
            return hasRepeatedNonce;
        }

        private Outcome onFirst(ScramMessage first) {
            String saslName = first.value(2, 'n');
            String nonce = first.value(3, 'r');
            String user = saslName == null ? null : ScramMessage.user(saslName);
            String authorizationId = first.value(1, 'a');
            if (!first.part(0).equals("n")
                    || (authorizationId == null && !first.part(1).isEmpty())
                    || user == null
                    || nonce == null) {
                return genericRejection(
                        "the client's first SCRAM message is invalid or requests channel"
                                + " binding");
            }
            if (authorizationId != null && !authorizationId.equals(saslName)) {
                String text =
                        "Authentication failed: Client requested an authorization id that is"
                                + " different from username";
                return new Rejected(text, text);
            }
            boolean isToken = isTokenAuth(first);
            Account account = account(user, isToken);
            ScramCredential credential = account.credential();
            String response =
                    "r="
                            + nonce
                            + serverNonce
                            + ",s="
                            + ScramMessage.encode(credential.salt())
                            + ",i="
                            + credential.iterations();
            firstRound =
                    new FirstRound(
                            failureReason(user, isToken),
                            account,
                            nonce,
                            first.part(0) + "," + first.part(1) + ",",
                            first.from(2) + "," + response);
            return new Challenge(ScramMessage.bytes(response));
        }

        private Outcome onFinal(ScramMessage last, FirstRound round) {
            String withoutProof = last.before(",p=");
            byte[] proof = ScramMessage.decode(last.value(last.size() - 1, 'p'));
            byte[] binding = ScramMessage.decode(last.value(0, 'c'));
            if (withoutProof == null || proof == null || binding == null) {
                return genericRejection("the client's final SCRAM message is invalid");
            }
            String nonce = round.clientNonce() + serverNonce;
            hasRepeatedNonce = RepeatedNonce.isIn(last, round.clientNonce(), nonce);
            if (hasRepeatedNonce && !servesOldClients) {
                return genericRejection(
                        "the client repeats its nonce, as librdkafka does before 2.6.1. Upgrade"
                                + " it, or set odradek.legacy.requests=true");
            }
            if (!Arrays.equals(binding, ScramMessage.bytes(round.header()))
                    || !(hasRepeatedNonce || nonce.equals(last.value(1, 'r')))) {
                return genericRejection(
                        "the nonce or channel binding in the client's final SCRAM message does"
                                + " not match this exchange");
            }
            byte[] messages = ScramMessage.bytes(round.messages() + "," + withoutProof);
            ScramCredential credential = round.account().credential();
            byte[] clientKey = mechanism.hmac(credential.storedKey(), messages);
            boolean lengthMatches = proof.length == clientKey.length;
            for (int i = 0; lengthMatches && i < proof.length; i++) {
                clientKey[i] ^= proof[i];
            }
            if (!lengthMatches
                    || !MessageDigest.isEqual(mechanism.hash(clientKey), credential.storedKey())) {
                return genericRejection(round.failureReason());
            }
            String response =
                    "v=" + ScramMessage.encode(mechanism.hmac(credential.serverKey(), messages));
            return new Accepted(
                    ScramMessage.bytes(response),
                    round.account().principal(),
                    round.account().expiresMs());
        }

        private static String failureReason(String user, boolean isToken) {
            return isToken
                    ? "invalid HMAC for delegation token "
                            + LogText.quoted(user)
                            + ", or the token is unknown or expired"
                    : "invalid password for user "
                            + LogText.quoted(user)
                            + ", or the user has no credential for this mechanism";
        }

        private static Rejected genericRejection(String reason) {
            return new Rejected(null, reason);
        }
    }
}
