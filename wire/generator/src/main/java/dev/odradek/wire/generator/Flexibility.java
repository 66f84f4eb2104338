package dev.odradek.wire.generator;

/// Whether a struct is flexible in all, some or none of its versions.
enum Flexibility {
    ALWAYS,
    SOMETIMES,
    NEVER;

    static Flexibility of(KafkaSchema schema, Struct struct) {
        if (schema.flexible().and(struct.versions()).isEmpty()) {
            return NEVER;
        }
        return schema.flexible().covers(struct.versions()) ? ALWAYS : SOMETIMES;
    }

    /// Returns the Java expression to pass as the codec's `flexible` argument for a field.
    String expression(Field field) {
        if (field.neverCompact()) {
            return "false";
        }
        return switch (this) {
            case ALWAYS -> "true";
            case SOMETIMES -> "flexible";
            case NEVER -> "false";
        };
    }

    /// Writes the declaration of the variable `flexible` if [#expression] may refer to it.
    void declare(JavaText out, KafkaSchema schema, Struct struct) {
        if (this == SOMETIMES) {
            out.line(
                    "boolean flexible = %s;"
                            .formatted(
                                    schema.flexible()
                                            .and(struct.versions())
                                            .condition(struct.versions())));
        }
    }
}
