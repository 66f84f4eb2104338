package dev.odradek.broker.format;

import java.util.Optional;
import java.util.stream.Stream;

/// The formats of schemas, named as in the registry's field `schemaType`.
public enum SchemaType {
    AVRO("Avro"),
    PROTOBUF("Protobuf"),
    JSON("JSON Schema");

    private final String displayName;

    SchemaType(String displayName) {
        this.displayName = displayName;
    }

    public static Optional<SchemaType> named(String name) {
        return Stream.of(values()).filter(each -> each.name().equals(name)).findFirst();
    }

    public String displayName() {
        return displayName;
    }
}
