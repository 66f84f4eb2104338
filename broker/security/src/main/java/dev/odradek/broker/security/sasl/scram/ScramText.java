package dev.odradek.broker.security.sasl.scram;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// A SCRAM message: attributes with names of one letter, separated by commas, such as
/// `n=alice,r=fyko`. Source: RFC 5802.
final class ScramText {
    /// More than any message has; what follows is left in one piece.
    private static final int PARTS_MAX = 16;

    private final String text;
    private final String[] parts;

    ScramText(byte[] message) {
        this.text = new String(message, StandardCharsets.UTF_8);
        this.parts = text.split(",", PARTS_MAX);
    }

    int size() {
        return parts.length;
    }

    /// The part at `index`; empty when there is none.
    String part(int index) {
        return index < parts.length ? parts[index] : "";
    }

    /// The value of the attribute at `index`; null when another stands there, or it is empty.
    @Nullable String value(int index, char name) {
        String part = part(index);
        return part.length() > 2 && part.charAt(0) == name && part.charAt(1) == '='
                ? part.substring(2)
                : null;
    }

    /// All from the part at `index` on.
    String from(int index) {
        int at = 0;
        for (int i = 0; i < index; i++) {
            at += parts[i].length() + 1;
        }
        return text.substring(at);
    }

    /// All before the last occurrence of `mark`; null when there is none.
    @Nullable String before(String mark) {
        int at = text.lastIndexOf(mark);
        return at < 0 ? null : text.substring(0, at);
    }

    /// The bytes of a value in base64; null when it is something else.
    static byte @Nullable [] decoded(@Nullable String value) {
        try {
            return value == null ? null : Base64.getDecoder().decode(value);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    static String encoded(byte[] value) {
        return Base64.getEncoder().encodeToString(value);
    }

    /// A user's name as an attribute has it: without commas and equals signs.
    static String saslName(String user) {
        return user.replace("=", "=3D").replace(",", "=2C");
    }

    /// The user whom [#saslName] names; null when it names none.
    static @Nullable String user(String saslName) {
        String user = saslName.replace("=2C", ",");
        return user.replace("=3D", "").contains("=") ? null : user.replace("=3D", "=");
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
