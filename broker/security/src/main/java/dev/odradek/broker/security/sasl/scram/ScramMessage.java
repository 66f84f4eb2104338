package dev.odradek.broker.security.sasl.scram;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// A SCRAM message: comma-separated attributes with one-letter names, such as `n=alice,r=fyko`.
/// Source: RFC 5802.
final class ScramMessage {
    /// The limit for splitting a message, which is larger than the number of parts in any valid
    /// message. Any further text stays in the last part.
    private static final int MAX_PARTS = 16;

    private final String text;
    private final String[] parts;

    ScramMessage(byte[] message) {
        this.text = new String(message, StandardCharsets.UTF_8);
        this.parts = text.split(",", MAX_PARTS);
    }

    int size() {
        return parts.length;
    }

    /// Returns the part at `index`, or an empty string if it does not exist.
    String part(int index) {
        return index < parts.length ? parts[index] : "";
    }

    /// Returns the value of the attribute at `index`, or null if that attribute has another name or
    /// is empty.
    @Nullable String value(int index, char name) {
        String part = part(index);
        return part.length() > 2 && part.charAt(0) == name && part.charAt(1) == '='
                ? part.substring(2)
                : null;
    }

    /// Returns the rest of the message, starting with the part at `index`.
    String from(int index) {
        int at = 0;
        for (int i = 0; i < index; i++) {
            at += parts[i].length() + 1;
        }
        return text.substring(at);
    }

    /// Returns the text before the last occurrence of `mark`, or null if `mark` does not occur.
    @Nullable String before(String mark) {
        int at = text.lastIndexOf(mark);
        return at < 0 ? null : text.substring(0, at);
    }

    /// Decodes a Base64 value. Returns null if the value is null or invalid.
    static byte @Nullable [] decode(@Nullable String value) {
        try {
            return value == null ? null : Base64.getDecoder().decode(value);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    static String encode(byte[] value) {
        return Base64.getEncoder().encodeToString(value);
    }

    /// Escapes the commas and equals signs of a user name for use in an attribute.
    static String saslName(String user) {
        return user.replace("=", "=3D").replace(",", "=2C");
    }

    /// Reverses [#saslName]. Returns null if the name contains an invalid escape.
    static @Nullable String user(String saslName) {
        String user = saslName.replace("=2C", ",");
        return user.replace("=3D", "").contains("=") ? null : user.replace("=3D", "=");
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
