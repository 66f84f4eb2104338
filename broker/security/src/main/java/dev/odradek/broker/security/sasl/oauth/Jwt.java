package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.base.json.Json;
import java.util.Map;
import java.util.regex.Pattern;
import org.jose4j.base64url.Base64Url;
import org.jose4j.jwx.CompactSerializer;
import org.jspecify.annotations.Nullable;

/// The unverified content of a token in compact serialization. Source: RFC 7515, RFC 7519.
record Jwt(Map<String, Object> header, Map<String, Object> claims, boolean hasSignature) {
    /// The characters of a bearer token. Source: RFC 6750 section 2.1.
    private static final Pattern CHARACTERS = Pattern.compile("[-._~+/=a-zA-Z0-9]*");

    private static final int PARTS = 3;

    /// @throws IllegalArgumentException if the text is not a token, or exceeds the limits of [Json]
    static Jwt parse(String text) {
        if (!CHARACTERS.matcher(text).matches()) {
            throw new IllegalArgumentException("it contains characters that are not base64url");
        }
        String[] parts = CompactSerializer.deserialize(text);
        if (parts.length != PARTS) {
            throw new IllegalArgumentException("it has " + parts.length + " parts instead of 3");
        }
        return new Jwt(
                Json.object(Base64Url.decodeToUtf8String(parts[0])),
                Json.object(Base64Url.decodeToUtf8String(parts[1])),
                !parts[2].isEmpty());
    }

    /// A NumericDate claim in milliseconds since the epoch, or null if it is absent.
    ///
    /// @throws IllegalArgumentException if the claim is not a number
    @Nullable Long timeMs(String claim) {
        return switch (claims.get(claim)) {
            case null -> null;
            case Number seconds -> Math.round(seconds.doubleValue() * 1000);
            default ->
                    throw new IllegalArgumentException("its claim " + claim + " is not a number");
        };
    }
}
