package dev.odradek.broker.console.decode;

import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.format.BoundedJson;
import dev.odradek.broker.format.DecodingException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// A key or value as JSON, or the reason why it could not be decoded. Exactly one of `json` and
/// `error` is set. Both are untrusted text.
///
/// @param format the name to display: `Avro`, `Protobuf`, `JSON Schema`, the message type of an
///   internal topic, or [#UNKNOWN_FORMAT]
/// @param schemaId the ID in the schema registry; null in internal topics
/// @param json one JSON value of at most [BoundedJson#CHARS_MAX] characters. Its numbers are exact,
///   so they may exceed the precision of a `double`.
public record Decoded(
        String format, @Nullable Integer schemaId, @Nullable String json, @Nullable String error) {
    /// The format of data whose schema is not available.
    public static final String UNKNOWN_FORMAT = "Unknown";

    private static final BugLog BUGS = new BugLog(LoggerFactory.getLogger(Decoded.class));

    /// Returns the JSON that `reader` writes for `data`, or the reason why it fails.
    static Decoded of(
            String format, @Nullable Integer schemaId, byte[] data, Consumer<BoundedJson> reader) {
        try {
            if (data.length > BoundedJson.CHARS_MAX) {
                throw new DecodingException("it exceeds " + BoundedJson.CHARS_MAX + " bytes");
            }
            var json = new BoundedJson(data.length);
            reader.accept(json);
            return new Decoded(format, schemaId, json.toString(), null);
        } catch (DecodingException e) {
            return undecodable(format, schemaId, e.reason());
        } catch (RuntimeException | LinkageError e) {
            BUGS.report("decoding a record", e);
            return undecodable(format, schemaId, "the decoder failed; see the node's log");
        }
    }

    static Decoded undecodable(String format, @Nullable Integer schemaId, String reason) {
        return new Decoded(format, schemaId, null, "The data cannot be decoded: " + reason);
    }
}
