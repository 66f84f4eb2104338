package dev.odradek.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.Flaw;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.format.Steps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.Nullable;

/// The rules of Avro's specification on names and defaults. Avro's own check of defaults can take
/// exponential time.
final class AvroRules {
    private static final Pattern NAME = Pattern.compile("[\\p{L}_][\\p{L}\\p{N}_]*+");

    /// Also allows the hyphens that change data capture tools take from server names.
    private static final Pattern NAMESPACE = Pattern.compile("[\\p{L}\\p{N}_.-]*+");

    private final Steps steps = new Steps();

    private AvroRules() {}

    static List<Flaw> invalidNames(Schema root) {
        return schemasIn(root).stream()
                .flatMap(AvroRules::ownInvalidNames)
                .limit(Flaw.COUNT_MAX)
                .map(name -> new Flaw("'" + name + "' is not a valid name"))
                .toList();
    }

    /// @throws DecodingException if a default does not match its type
    static void checkDefaults(Schema root) {
        var rules = new AvroRules();
        for (Schema schema : schemasIn(root)) {
            if (schema.getType() == Schema.Type.RECORD) {
                schema.getFields().forEach(field -> rules.checkDefault(schema, field));
            }
        }
    }

    private static List<Schema> schemasIn(Schema root) {
        var schemas = new ArrayList<Schema>();
        Set<Schema> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (var pending = new ArrayDeque<>(List.of(root)); !pending.isEmpty(); ) {
            Schema schema = pending.remove();
            if (seen.add(schema)) {
                schemas.add(schema);
                pending.addAll(children(schema));
            }
        }
        return schemas;
    }

    private static List<Schema> children(Schema schema) {
        return switch (schema.getType()) {
            case RECORD -> schema.getFields().stream().map(Schema.Field::schema).toList();
            case UNION -> schema.getTypes();
            case ARRAY -> List.of(schema.getElementType());
            case MAP -> List.of(schema.getValueType());
            default -> List.of();
        };
    }

    private static Stream<String> ownInvalidNames(Schema schema) {
        return switch (schema.getType()) {
            case RECORD ->
                    invalidAmong(schema, schema.getFields().stream().map(Schema.Field::name));
            case ENUM -> invalidAmong(schema, schema.getEnumSymbols().stream());
            case FIXED -> invalidAmong(schema, Stream.of());
            default -> Stream.of();
        };
    }

    private static Stream<String> invalidAmong(Schema type, Stream<String> members) {
        return Stream.concat(
                Stream.ofNullable(type.getNamespace())
                        .filter(NAMESPACE.asMatchPredicate().negate()),
                Stream.concat(Stream.of(type.getName()), members)
                        .filter(name -> name == null || !NAME.matcher(name).matches()));
    }

    private void checkDefault(Schema record, Schema.Field field) {
        if (field.hasDefaultValue() && !matches(field.schema(), Accessor.defaultValue(field), 0)) {
            throw new DecodingException(
                    "the default of field '%s' in %s does not match its type"
                            .formatted(field.name(), record.getFullName()));
        }
    }

    private boolean matches(Schema schema, @Nullable JsonNode value, int depth) {
        steps.take();
        if (value == null || depth > SchemaFormat.DEPTH_MAX) {
            return false;
        }
        return switch (schema.getType()) {
            case NULL -> value.isNull();
            case BOOLEAN -> value.isBoolean();
            case INT -> value.isIntegralNumber() && value.canConvertToInt();
            case LONG -> value.isIntegralNumber() && value.canConvertToLong();
            case FLOAT, DOUBLE -> value.isNumber();
            case STRING, BYTES, FIXED -> value.isTextual();
            case ENUM -> {
                steps.takeForText(value.asText());
                yield value.isTextual() && schema.hasEnumSymbol(value.textValue());
            }
            case UNION ->
                    schema.getTypes().stream().anyMatch(branch -> matches(branch, value, depth));
            case ARRAY ->
                    value.isArray()
                            && value.valueStream()
                                    .allMatch(each ->
                                            matches(schema.getElementType(), each, depth + 1));
            case MAP ->
                    value.isObject()
                            && value.valueStream()
                                    .allMatch(each ->
                                            matches(schema.getValueType(), each, depth + 1));
            case RECORD ->
                    value.isObject()
                            && schema.getFields().stream()
                                    .allMatch(field ->
                                            matches(
                                                    field.schema(),
                                                    value.has(field.name())
                                                            ? value.get(field.name())
                                                            : Accessor.defaultValue(field),
                                                    depth + 1));
        };
    }
}
