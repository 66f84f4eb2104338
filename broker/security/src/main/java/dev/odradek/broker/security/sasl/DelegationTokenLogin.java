package dev.odradek.broker.security.sasl;

import dev.odradek.base.time.Clock;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DelegationToken;
import dev.odradek.metadata.TokenSecret;
import dev.odradek.wire.Principal;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Verifies delegation tokens for non-SASL protocols, in which the client sends the token ID and
/// the HMAC. It needs no listener with SCRAM. Source: KIP-48.
///
/// The console uses tokens for users without a password, because Kafka's own tool creates them with
/// any credential, and every broker can verify and revoke them.
///
/// Thread-safe.
public record DelegationTokenLogin(TokenSecret secret, Supplier<ClusterImage> image, Clock clock) {
    /// Verifies a token. The result stays valid for as long as the token is renewed. Does not
    /// block.
    ///
    /// @param hmac in Base64, as `kafka-delegation-tokens.sh` prints it
    public LoginResult authenticate(String tokenId, String hmac) {
        boolean isAuthentic =
                MessageDigest.isEqual(
                        secret.password(tokenId).getBytes(StandardCharsets.UTF_8),
                        hmac.getBytes(StandardCharsets.UTF_8));
        DelegationToken token = unexpired(tokenId);
        if (token == null) {
            // The ID is not logged, because it may be an HMAC that was pasted into the wrong field.
            return new LoginResult.Rejected("the delegation token is unknown or expired");
        }
        if (!isAuthentic) {
            return new LoginResult.Rejected("invalid HMAC for delegation token " + token.tokenId());
        }
        var owner = new Principal("User", Principal.parse(token.owner()).name(), true);
        return new VerifiedCredential(
                owner, Long.MAX_VALUE, () -> unexpired(tokenId) != null, () -> true, clock);
    }

    private @Nullable DelegationToken unexpired(String tokenId) {
        DelegationToken token = image.get().tokens().get(tokenId);
        return token == null || token.isExpired(clock.wallMs()) ? null : token;
    }
}
