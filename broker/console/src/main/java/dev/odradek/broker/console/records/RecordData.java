package dev.odradek.broker.console.records;

import dev.odradek.broker.console.decode.Decoded;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.wire.json.JsonObject;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// A key, value or header value, or its beginning.
///
/// @param sizeBytes the full size, which exceeds the length of `bytes` if they are truncated
/// @param decoded null for plain data
@SuppressWarnings("ArrayRecordComponent") // only carries data and is never compared
record RecordData(byte[] bytes, int sizeBytes, @Nullable DecodedText decoded) {
    /// The maximum size of a key, value or header value in a list of records.
    static final int SHOWN_BYTES_MAX = 64 * 1024;

    /// Copies up to `bytesMax` bytes, and as many characters of the decoded form.
    ///
    /// @param sizeBytes negative for null
    static @Nullable RecordData copyOf(
            ByteBuf buffer, int at, int sizeBytes, @Nullable Decoded decoded, int bytesMax) {
        if (sizeBytes < 0) {
            return null;
        }
        byte[] bytes = ByteBufUtil.getBytes(buffer, at, Math.min(sizeBytes, bytesMax));
        return new RecordData(
                bytes, sizeBytes, decoded == null ? null : DecodedText.of(decoded, bytesMax));
    }

    /// Parses an input field of the form `{"text":"..."}` or `{"base64":"..."}`; returns null if
    /// the field is absent or null.
    static @Nullable RecordData parse(Input input, String name) {
        if (!input.has(name)) {
            return null;
        }
        byte[] bytes = parseBytes(input.object(name), name);
        return new RecordData(bytes, bytes.length, null);
    }

    private static byte[] parseBytes(Input value, String name) {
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

    /// The approximate size of the data in memory and in a response.
    static long weightBytes(@Nullable RecordData data) {
        return data == null
                ? 0
                : data.bytes.length + (data.decoded == null ? 0 : data.decoded.length());
    }

    /// Returns the data as text if it is valid UTF-8, otherwise as Base64. Long data is always
    /// Base64, because escapes could make its text six times as large.
    static @Nullable JsonObject toJson(@Nullable RecordData data) {
        if (data == null) {
            return null;
        }
        String text = data.bytes.length > SHOWN_BYTES_MAX ? null : data.text();
        var json =
                text == null
                        ? new JsonObject()
                                .with("base64", Base64.getEncoder().encodeToString(data.bytes))
                        : new JsonObject().with("text", text);
        if (data.isTruncated()) {
            json.with("truncated", true).with("bytes", data.sizeBytes);
        }
        return data.decoded == null ? json : json.with("decoded", data.decoded.toJson());
    }

    boolean isTruncated() {
        return bytes.length < sizeBytes;
    }

    /// Returns null if the bytes are not valid UTF-8. Truncation may have split the last character.
    private @Nullable String text() {
        var chars = CharBuffer.allocate(bytes.length);
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        return decoder.decode(ByteBuffer.wrap(bytes), chars, !isTruncated()).isError()
                ? null
                : chars.flip().toString();
    }

    /// The result of decoding, with its JSON truncated like the bytes.
    record DecodedText(Decoded decoded, boolean isTruncated) {
        static DecodedText of(Decoded whole, int charsMax) {
            String json = whole.json();
            if (json == null || json.length() <= charsMax) {
                return new DecodedText(whole, false);
            }
            var start =
                    new Decoded(
                            whole.format(), whole.schemaId(), json.substring(0, charsMax), null);
            return new DecodedText(start, true);
        }

        int length() {
            String json = decoded.json();
            return json == null ? 0 : json.length();
        }

        /// The decoded JSON is sent as a string, so that the browser cannot round its numbers.
        JsonObject toJson() {
            return new JsonObject()
                    .with("format", decoded.format())
                    .with("schemaId", decoded.schemaId())
                    .with("json", decoded.json())
                    .with("error", decoded.error())
                    .with("truncated", isTruncated);
        }
    }
}
