package dev.odradek.wire.generator;

import java.util.List;
import java.util.Map;

/// A message definition.
///
/// @param name the message name
/// @param artifact the jar that contains the definition, such as `kafka-clients`
/// @param kind `request`, `response`, `header`, `data`, `metadata`, `coordinator-key` or
///   `coordinator-value`
/// @param apiKey the API key or record type, or -1 for none
/// @param listeners the node types that serve it, as spelled in the schema
/// @param latestVersionUnstable whether the highest version is unstable
/// @param versions all versions that can be read and written
/// @param lowestCurrentVersion the lowest version that is not from [LegacyDefinitions]
/// @param flexible the versions with compact lengths and tagged fields
/// @param headerVersions the header version for each version of a request or response
/// @param structs all structs by name, starting with the message itself
record KafkaSchema(
        String name,
        String artifact,
        String kind,
        int apiKey,
        List<String> listeners,
        boolean latestVersionUnstable,
        SchemaVersions versions,
        int lowestCurrentVersion,
        SchemaVersions flexible,
        HeaderVersions headerVersions,
        Map<String, Struct> structs) {

    Struct root() {
        return struct(name);
    }

    Struct struct(String structName) {
        Struct struct = structs.get(structName);
        if (struct == null) {
            throw new IllegalArgumentException(name + " has no struct " + structName);
        }
        return struct;
    }

    /// The name without `Request` or `Response`.
    String apiName() {
        return name.replaceAll("(Request|Response)$", "");
    }

    /// Returns the minimum wire size of a value of `type` across the versions in `among`.
    int wireBytesMin(FieldType type, SchemaVersions among) {
        int min = Integer.MAX_VALUE;
        for (int version = among.lowest(); version <= among.highest(); version++) {
            min = Math.min(min, wireBytes(type, false, version));
        }
        return min;
    }

    private int wireBytes(FieldType type, boolean nullable, int version) {
        boolean compact = flexible.contains(version);
        return switch (type) {
            case FieldType.Primitive.STRING -> compact ? 1 : Short.BYTES;
            case FieldType.Primitive primitive when primitive.isPrefixed() ->
                    compact ? 1 : Integer.BYTES;
            case FieldType.Primitive primitive -> primitive.wireBytes;
            case FieldType.ListOf _ -> compact ? 1 : Integer.BYTES;
            case FieldType.StructOf _ when nullable -> 1;
            case FieldType.StructOf(var structName) -> {
                int sum = compact ? 1 : 0;
                for (Field field : struct(structName).plainFields()) {
                    if (field.versions().contains(version)) {
                        sum += wireBytes(field.type(), field.nullable().contains(version), version);
                    }
                }
                yield sum;
            }
        };
    }

    /// Estimates the heap size of a struct in bytes, including its initial nested structs and empty
    /// lists. The estimate excludes the allocations that `MessageReader` charges to its budget when
    /// it reads the struct's fields.
    int objectBytes(Struct struct) {
        int fields = 4;
        int initialBytes = 0;
        for (Field field : struct.fields()) {
            switch (field.type()) {
                case FieldType.Primitive primitive -> fields += primitive.objectBytes;
                case FieldType.ListOf _ -> {
                    fields += 4;
                    if (field.isTagged() || !field.versions().covers(struct.versions())) {
                        initialBytes += 24;
                    }
                }
                case FieldType.StructOf(var structName) -> {
                    fields += 4;
                    initialBytes += objectBytes(struct(structName));
                }
            }
        }
        return initialBytes + (12 + fields + 7) / 8 * 8;
    }
}
