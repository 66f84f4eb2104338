package dev.odradek.broker.security.sasl.scram;

import dev.odradek.base.time.Clock;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DelegationToken;
import dev.odradek.metadata.ScramCredential;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.metadata.TokenSecret;
import dev.odradek.wire.Principal;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Presents the cluster's delegation tokens as SCRAM credentials: the user name is the token ID,
/// and the password is the Base64-encoded HMAC. Source: KIP-48; Kafka 4.3.1 DelegationTokenManager,
/// ScramServerCallbackHandler.
public final class DelegationTokenCredentials implements ScramServer.Tokens {
    private final ScramMechanism mechanism;
    private final TokenSecret secret;
    private final Supplier<ClusterImage> image;
    private final Clock clock;

    /// Credentials by token ID, cached because each takes milliseconds to compute. Entries of
    /// deleted tokens are removed when the cache has more entries than there are tokens.
    private final Map<String, ScramCredential> credentials = new ConcurrentHashMap<>();

    public DelegationTokenCredentials(
            ScramMechanism mechanism,
            TokenSecret secret,
            Supplier<ClusterImage> image,
            Clock clock) {
        this.mechanism = mechanism;
        this.secret = secret;
        this.image = image;
        this.clock = clock;
    }

    @Override
    public ScramServer.@Nullable Account account(String tokenId, byte[] salt) {
        Map<String, DelegationToken> tokens = image.get().tokens();
        DelegationToken token = tokens.get(tokenId);
        if (token == null || token.isExpired(clock.wallMs())) {
            return null;
        }
        ScramCredential credential =
                credentials.computeIfAbsent(tokenId, id -> credential(id, salt));
        if (credentials.size() > tokens.size()) {
            credentials.keySet().retainAll(tokens.keySet());
        }
        String owner = Principal.parse(token.owner()).name();
        return new ScramServer.Account(
                credential, new Principal("User", owner, true), token.expirationTimestampMs());
    }

    private ScramCredential credential(String tokenId, byte[] salt) {
        int iterations = ScramMechanism.ITERATIONS_MIN;
        return mechanism.credential(
                salt,
                mechanism.saltedPassword(secret.password(tokenId), salt, iterations),
                iterations);
    }
}
