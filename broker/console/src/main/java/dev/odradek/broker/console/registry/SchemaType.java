package dev.odradek.broker.console.registry;

/// The formats of schemas, named as in the registry's field `schemaType`.
enum SchemaType {
    AVRO("Avro"),
    PROTOBUF("Protobuf"),
    JSON("JSON Schema");

    private final String displayName;

    SchemaType(String displayName) {
        this.displayName = displayName;
    }

    String displayName() {
        return displayName;
    }
}
