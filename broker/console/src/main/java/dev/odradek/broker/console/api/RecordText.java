package dev.odradek.broker.console.api;

import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.JsonObject;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// Converts keys, values and headers for the console: to text if the bytes are valid UTF-8,
/// otherwise to Base64.
public final class RecordText {
    /// The maximum displayed size of a key, value or header value. Longer data is truncated.
    public static final int SHOWN_BYTES_MAX = 64 * 1024;

    private RecordText() {}

    /// @param sizeBytes negative if the key, value or header value is null
    public static @Nullable JsonObject of(ByteBuf buffer, int at, int sizeBytes) {
        if (sizeBytes < 0) {
            return null;
        }
        boolean isTruncated = sizeBytes > SHOWN_BYTES_MAX;
        byte[] bytes = ByteBufUtil.getBytes(buffer, at, Math.min(sizeBytes, SHOWN_BYTES_MAX));
        String text = text(bytes, isTruncated);
        var shown =
                text == null
                        ? new JsonObject().with("base64", Base64.getEncoder().encodeToString(bytes))
                        : new JsonObject().with("text", text);
        return isTruncated ? shown.with("truncated", true).with("bytes", sizeBytes) : shown;
    }

    /// Decodes the bytes, or returns null if they are not valid UTF-8.
    ///
    /// @param isTruncated whether truncation may have split the last character
    private static @Nullable String text(byte[] bytes, boolean isTruncated) {
        CharsetDecoder decoder =
                StandardCharsets.UTF_8
                        .newDecoder()
                        .onMalformedInput(CodingErrorAction.REPORT)
                        .onUnmappableCharacter(CodingErrorAction.REPORT);
        var chars = CharBuffer.allocate(bytes.length);
        return decoder.decode(ByteBuffer.wrap(bytes), chars, !isTruncated).isError()
                ? null
                : chars.flip().toString();
    }

    /// Decodes an input field of the form `{"text":"..."}` or `{"base64":"..."}`; returns null if
    /// the field is absent or null.
    static byte @Nullable [] bytes(Input input, String name) {
        if (!input.has(name)) {
            return null;
        }
        Input value = input.object(name);
        String text = value.textOrNull("text");
        if (text != null) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        String base64 = value.textOrNull("base64");
        if (base64 != null) {
            try {
                return Base64.getDecoder().decode(base64);
            } catch (IllegalArgumentException e) {
                throw ConsoleException.badRequest(name + " is not valid Base64: " + e.getMessage());
            }
        }
        throw ConsoleException.badRequest(
                name + " must be null, {\"text\":\"...\"} or {\"base64\":\"...\"}");
    }
}
