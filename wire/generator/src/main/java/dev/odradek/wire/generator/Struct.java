package dev.odradek.wire.generator;

import java.util.List;

/// A struct: the message itself, or a struct nested in it.
///
/// @param name the name of its Java class
/// @param versions the message versions that can contain it
/// @param fields the fields in wire order, including tagged ones
record Struct(String name, SchemaVersions versions, List<Field> fields) {

    List<Field> taggedFields() {
        return fields.stream()
                .filter(Field::isTagged)
                .sorted(java.util.Comparator.comparingInt(Field::tag))
                .toList();
    }

    List<Field> plainFields() {
        return fields.stream().filter(field -> !field.isTagged()).toList();
    }
}
