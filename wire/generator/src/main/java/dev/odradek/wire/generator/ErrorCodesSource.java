package dev.odradek.wire.generator;

import dev.odradek.wire.generator.FieldType.ListOf;
import dev.odradek.wire.generator.FieldType.StructOf;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Writes the method that searches a response for an error code at any depth.
final class ErrorCodesSource {

    private final KafkaSchema schema;

    ErrorCodesSource(KafkaSchema schema) {
        this.schema = schema;
    }

    /// Writes the `hasErrorCode` method of a struct, or nothing if the struct has no error code at
    /// any depth.
    void write(JavaText out, Struct struct, boolean isRoot) {
        List<String> conditions = new ArrayList<>();
        for (Field field : struct.fields()) {
            String value = "this." + field.name();
            String notNull = field.isNullable() ? value + " != null && " : "";
            if (field.isErrorCode()) {
                conditions.add(value + " == code");
            } else if (field.type() instanceof StructOf(String name) && hasErrorCode(name)) {
                conditions.add(notNull + value + ".hasErrorCode(code)");
            } else if (field.type() instanceof ListOf(StructOf(String name))
                    && hasErrorCode(name)) {
                conditions.add(
                        notNull + value + ".stream().anyMatch(each -> each.hasErrorCode(code))");
            }
        }
        if (conditions.isEmpty()) {
            return;
        }
        out.line("").line(isRoot ? "@Override" : "/// See [Message#hasErrorCode].");
        out.open("public boolean hasErrorCode(short code)");
        out.line("return " + String.join("\n                || ", conditions) + ";");
        out.close();
    }

    private boolean hasErrorCode(String struct) {
        return Objects.requireNonNull(schema.structs().get(struct), struct).fields().stream()
                .anyMatch(field ->
                        field.isErrorCode()
                                || switch (field.type()) {
                                    case StructOf(String name) -> hasErrorCode(name);
                                    case ListOf(StructOf(String name)) -> hasErrorCode(name);
                                    default -> false;
                                });
    }
}
