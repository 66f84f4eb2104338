package dev.odradek.wire.generator;

import org.jspecify.annotations.Nullable;

/// A field of a struct.
///
/// @param name the Java name
/// @param type the field type
/// @param versions the versions that carry the field, all within the struct's versions
/// @param nullable the subset of `versions` in which it may be null
/// @param tag the tag, or -1 if the field is not tagged
/// @param ignorable whether the field is silently dropped in a version that cannot carry it
/// @param neverCompact whether its length is fixed-size even in flexible versions
/// @param initial the schema's default as text, or null for the type's default
record Field(
        String name,
        FieldType type,
        SchemaVersions versions,
        SchemaVersions nullable,
        int tag,
        boolean ignorable,
        boolean neverCompact,
        @Nullable String initial) {

    boolean isTagged() {
        return tag >= 0;
    }

    boolean isNullable() {
        return !nullable.isEmpty();
    }

    /// Whether the field holds a Kafka error code.
    boolean isErrorCode() {
        return name.equals("errorCode") && type == FieldType.Primitive.INT16;
    }

    /// Whether the field holds the text that explains an error code.
    boolean isErrorMessage() {
        return (name.equals("errorMessage") || name.endsWith("ErrorMessage"))
                && type == FieldType.Primitive.STRING;
    }

    boolean startsNull() {
        return initial != null && initial.equals("null");
    }

    /// The Java type, with its nullness annotation.
    String javaType() {
        if (!isNullable()) {
            return type.java();
        }
        return type == FieldType.Primitive.BYTES ? "byte @Nullable []" : "@Nullable " + type.java();
    }
}
