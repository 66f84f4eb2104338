package dev.odradek.broker.format;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A schema with all that it refers to. Thread-safe. Any method throws [DecodingException] if the
/// work exceeds a limit.
public interface ParsedSchema {
    /// Returns the text without insignificant whitespace and comments.
    String canonical();

    /// Returns the canonical text, sorted where the order has no meaning.
    String normalized();

    /// Returns the normalized form of the text that release 1.0.0 stored for the same request.
    default String formerlyNormalized() {
        return normalized();
    }

    /// Returns the normalized text of the same schema with the types of its references inside it,
    /// or null if it has none or the format cannot express that.
    default @Nullable String inlined() {
        return null;
    }

    /// Returns the form that clients request with `format=serialized`, or null if it is the text.
    default @Nullable String serialized() {
        return null;
    }

    /// Whether the source had the [#serialized] form.
    default boolean wasSerialized() {
        return false;
    }

    /// Whether serializers would put this name into a subject, as that of a record.
    boolean definesRecord(String name);

    /// Applies the rules for new schemas, which stored ones may break.
    List<Flaw> flaws();

    /// @throws DecodingException if the schema has [#flaws]
    default void checkStrictly() {
        List<Flaw> flaws = flaws();
        if (!flaws.isEmpty()) {
            throw new DecodingException(flaws.getFirst().description());
        }
    }

    /// @throws DecodingException if a default does not match its type, in a format that permits
    ///   that
    default void checkDefaults() {}

    /// Explains why this schema cannot read all data that was written with another.
    ///
    /// @param writer of the same format
    /// @return a few of the reasons, each of which names its location; empty if there are none
    List<String> incompatibilities(ParsedSchema writer, Steps steps);

    /// Like [#incompatibilities(ParsedSchema, Steps)], for a format with several sets of rules.
    default List<String> incompatibilities(
            ParsedSchema writer, CompatibilityPolicy policy, Steps steps) {
        return incompatibilities(writer, steps);
    }

    /// @param start the index after the schema ID. The payload extends to the end of `data`
    /// @param steps from the [PayloadBudget] of the batch
    /// @throws DecodingException if the payload does not match the schema
    void validate(byte[] data, int start, Steps steps);

    /// Validates a payload that is alone in its batch.
    default void validate(byte[] data, int start) {
        validate(data, start, PayloadBudget.forOne(data.length));
    }

    PayloadReader reader();

    /// Converts the JSON that the [#reader] writes to a payload.
    ///
    /// @param message one of the [#messageNames], or null for the first
    /// @throws DecodingException if the JSON does not match the schema; the reason has the path
    byte[] encode(String json, @Nullable String message);

    /// Returns the types from which a payload chooses, in the formats that have several.
    default List<String> messageNames() {
        return List.of();
    }

    /// Returns the index of each of the [#messageNames] within its parent, followed by that of each
    /// enum constant. Schemas with the same normalized text can differ in these.
    default List<Integer> declarationIndexes() {
        return List.of();
    }
}
