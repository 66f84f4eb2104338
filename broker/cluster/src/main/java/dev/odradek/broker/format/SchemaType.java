package dev.odradek.broker.format;

/// The formats of schemas, named as in the registry's field `schemaType`.
public enum SchemaType {
    AVRO("Avro"),
    PROTOBUF("Protobuf"),
    JSON("JSON Schema");

    private final String displayName;

    SchemaType(String displayName) {
        this.displayName = displayName;
    }

    public String displayName() {
        return displayName;
    }
}
