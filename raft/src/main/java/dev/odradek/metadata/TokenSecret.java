package dev.odradek.metadata;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The secret that all nodes of a cluster share (`delegation.token.secret.key`), from which the
/// HMAC of each delegation token is derived. Source: KIP-48; Kafka 4.3.1 DelegationTokenManager.
public final class TokenSecret {
    private static final String ALGORITHM = "HmacSHA512";

    private final SecretKeySpec key;

    private TokenSecret(String text) {
        this.key = new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), ALGORITHM);
    }

    /// Returns null if the text is null or empty, which disables delegation tokens.
    public static @Nullable TokenSecret of(@Nullable String text) {
        return text == null || text.isEmpty() ? null : new TokenSecret(text);
    }

    /// Returns the token's 64-byte HMAC, with which a client proves possession of the token.
    public byte[] hmac(String tokenId) {
        try {
            var mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac.doFinal(tokenId.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(
                    "The JDK does not provide the required algorithm " + ALGORITHM, e);
        }
    }

    /// Returns [#hmac] encoded as the password with which the token authenticates.
    public String password(String tokenId) {
        return Base64.getEncoder().encodeToString(hmac(tokenId));
    }
}
