package dev.odradek.controller.security;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DelegationToken;
import dev.odradek.metadata.TokenSecret;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds a delegation token by its HMAC, which identifies it in requests. The HMAC of a token ID
/// never changes, so the entries are valid for every image.
final class TokenIndex {
    private final TokenSecret secret;
    private Map<ByteBuffer, String> ids = new HashMap<>();

    /// The tokens at the last update.
    private @Nullable Map<String, DelegationToken> seen;

    TokenIndex(TokenSecret secret) {
        this.secret = secret;
    }

    /// Returns the token with this HMAC, or null if it does not exist.
    @Nullable DelegationToken find(ClusterImage image, byte[] hmac) {
        var key = ByteBuffer.wrap(hmac);
        String id = ids.get(key);
        if (id == null) {
            update(image);
            id = ids.get(key);
        }
        return id == null ? null : image.tokens().get(id);
    }

    /// Indexes new tokens and drops removed ones.
    @SuppressWarnings(
            "ReferenceEquality") // The map is persistent, so every change produces a new object.
    void update(ClusterImage image) {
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
