package dev.odradek.controller.security;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DelegationToken;
import dev.odradek.metadata.TokenSecret;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the delegation token of an HMAC, which names it in requests. The HMAC of an id is always
/// the same, so that what is known here holds for every image.
final class TokenIndex {
    private final TokenSecret secret;
    private Map<ByteBuffer, String> ids = new HashMap<>();

    /// The tokens that were looked at last.
    private @Nullable Map<String, DelegationToken> seen;

    TokenIndex(TokenSecret secret) {
        this.secret = secret;
    }

    /// Null when there is no such token.
    @Nullable DelegationToken find(ClusterImage image, byte[] hmac) {
        var key = ByteBuffer.wrap(hmac);
        String id = ids.get(key);
        if (id == null) {
            follow(image);
            id = ids.get(key);
        }
        return id == null ? null : image.tokens().get(id);
    }

    /// Takes in the tokens that are new, and forgets those that are gone.
    @SuppressWarnings("ReferenceEquality") // a persistent map: another one is another object
    void follow(ClusterImage image) {
        Map<String, DelegationToken> tokens = image.tokens();
        if (tokens == seen) {
            return;
        }
        var now = new HashMap<ByteBuffer, String>();
        ids.forEach((hmac, id) -> {
            if (tokens.containsKey(id)) {
                now.put(hmac, id);
            }
        });
        var known = new HashSet<>(now.values());
        for (String id : tokens.keySet()) {
            if (!known.contains(id)) {
                now.put(ByteBuffer.wrap(secret.hmac(id)), id);
            }
        }
        ids = now;
        seen = tokens;
    }
}
