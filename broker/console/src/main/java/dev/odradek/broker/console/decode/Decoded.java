package dev.odradek.broker.console.decode;

import org.jspecify.annotations.Nullable;

/// A key or value as JSON, or the reason why it could not be decoded. Exactly one of `json` and
/// `error` is set. Both are untrusted text.
///
/// @param format the name to display: `Avro`, `Protobuf`, `JSON Schema`, the message type of an
///   internal topic, or [#UNKNOWN_FORMAT]
/// @param schemaId the ID in the schema registry; null in internal topics
/// @param json one JSON value of at most [#JSON_CHARS_MAX] characters. Its numbers are exact, so
///   they may exceed the precision of a `double`.
public record Decoded(
        String format, @Nullable Integer schemaId, @Nullable String json, @Nullable String error) {
    /// The format of data whose schema is not available.
    public static final String UNKNOWN_FORMAT = "Unknown";

    public static final int JSON_CHARS_MAX = 4 * 1024 * 1024;
}
