package dev.odradek.wire.generator;

import dev.odradek.wire.generator.FieldType.ListOf;
import dev.odradek.wire.generator.FieldType.Primitive;
import dev.odradek.wire.generator.FieldType.StructOf;

/// Writes the method that adds a struct of a response to a `Footprint`.
final class FootprintSource {
    /// An upper bound for the tag and the size that precede a tagged field.
    private static final int TAG_BYTES = 8;

    private final KafkaSchema schema;

    FootprintSource(KafkaSchema schema) {
        this.schema = schema;
    }

    void write(JavaText out, Struct struct, boolean isRoot) {
        out.line("");
        if (isRoot) {
            out.line("@Override");
        }
        out.open((isRoot ? "public" : "private") + " void addTo(Footprint footprint)");
        out.line(
                "footprint.addStruct(%d, %d, this.unknownTaggedFields);"
                        .formatted(schema.objectBytes(struct), fixedBytes(struct)));
        struct.fields().forEach(field -> add(out, field));
        out.close();
    }

    /// Includes one byte for the number of tagged fields, and one for the presence of each struct.
    private static int fixedBytes(Struct struct) {
        int bytes = 1 + TAG_BYTES * struct.taggedFields().size();
        for (Field field : struct.fields()) {
            bytes +=
                    switch (field.type()) {
                        case Primitive primitive -> primitive.wireBytes;
                        case StructOf _ -> 1;
                        case ListOf _ -> 0;
                    };
        }
        return bytes;
    }

    private static void add(JavaText out, Field field) {
        String value = "this." + field.name();
        switch (field.type()) {
            case Primitive primitive -> {
                if (primitive.isPrefixed()) {
                    out.line("footprint.add(" + value + ");");
                }
            }
            case ListOf(Primitive element) ->
                    out.line(
                            element == Primitive.STRING
                                    ? "footprint.addStrings(" + value + ");"
                                    : "footprint.addValues(%s, %d);"
                                            .formatted(value, element.wireBytes));
            case ListOf(FieldType element) -> {
                out.line("footprint.addList(" + value + ");");
                unlessNull(
                        out,
                        field,
                        () -> {
                            out.open("for (%s element : %s)".formatted(element.java(), value));
                            out.line("element.addTo(footprint);");
                            out.close();
                        });
            }
            case StructOf _ -> unlessNull(out, field, () -> out.line(value + ".addTo(footprint);"));
        }
    }

    private static void unlessNull(JavaText out, Field field, Runnable body) {
        if (field.isNullable()) {
            out.open("if (this." + field.name() + " != null)");
        }
        body.run();
        if (field.isNullable()) {
            out.close();
        }
    }
}
