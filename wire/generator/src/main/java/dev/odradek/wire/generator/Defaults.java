package dev.odradek.wire.generator;

import dev.odradek.wire.generator.FieldType.ListOf;
import dev.odradek.wire.generator.FieldType.Primitive;
import dev.odradek.wire.generator.FieldType.StructOf;

/// The default values of fields.
final class Defaults {

    private Defaults() {}

    /// The default as a Java expression.
    static String java(Field field) {
        if (field.startsNull() && field.type().isReference()) {
            return "null";
        }
        String initial = field.initial() == null ? "" : field.initial();
        boolean hasNoDefault = initial.isEmpty();
        return switch (field.type()) {
            case ListOf _ -> {
                requireNoDefault(field, hasNoDefault);
                yield "new ArrayList<>()";
            }
            case StructOf(var name) -> {
                requireNoDefault(field, hasNoDefault);
                yield "new " + name + "()";
            }
            case Primitive primitive ->
                    switch (primitive) {
                        case BOOL ->
                                hasNoDefault ? "false" : Boolean.toString(bool(field, initial));
                        case INT8, INT16, UINT16, INT32 ->
                                hasNoDefault ? "0" : Integer.toString(Integer.decode(initial));
                        case UINT32, INT64 -> hasNoDefault ? "0L" : Long.decode(initial) + "L";
                        case FLOAT64 ->
                                hasNoDefault ? "0.0" : Double.toString(Double.parseDouble(initial));
                        case UUID -> {
                            requireNoDefault(field, hasNoDefault);
                            yield "Uuid.ZERO";
                        }
                        case STRING -> "\"" + initial + "\"";
                        case BYTES -> {
                            requireNoDefault(field, hasNoDefault);
                            yield "new byte[0]";
                        }
                        case RECORDS -> {
                            requireNoDefault(field, hasNoDefault);
                            yield field.isNullable() ? "null" : "BufferedRecords.EMPTY";
                        }
                    };
        };
    }

    /// Returns a Java condition that is true if the field differs from its default.
    static String differs(Field field) {
        String value = "this." + field.name();
        String initial = java(field);
        if (initial.equals("null")) {
            return value + " != null";
        }
        String differs =
                switch (field.type()) {
                    case ListOf _ -> "!" + value + ".isEmpty()";
                    case StructOf(var name) -> "!" + value + ".equals(" + name + ".DEFAULT)";
                    case Primitive.BOOL -> initial.equals("true") ? "!" + value : value;
                    case Primitive.UUID -> "!" + value + ".equals(Uuid.ZERO)";
                    case Primitive.STRING ->
                            initial.equals("\"\"")
                                    ? "!" + value + ".isEmpty()"
                                    : "!" + value + ".equals(" + initial + ")";
                    case Primitive.BYTES -> value + ".length != 0";
                    case Primitive.RECORDS -> value + ".sizeBytes() != 0";
                    case Primitive _ -> value + " != " + initial;
                };
        return field.isNullable() ? value + " == null || " + differs : differs;
    }

    private static boolean bool(Field field, String text) {
        return switch (text) {
            case "true" -> true;
            case "false" -> false;
            default ->
                    throw new IllegalArgumentException(
                            field.name() + " has the invalid default " + text);
        };
    }

    private static void requireNoDefault(Field field, boolean hasNoDefault) {
        if (!hasNoDefault) {
            throw new IllegalArgumentException(
                    field.name() + " has the unsupported default " + field.initial());
        }
    }
}
