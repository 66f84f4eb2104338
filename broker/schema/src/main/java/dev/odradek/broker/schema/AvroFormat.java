package dev.odradek.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.Flaw;
import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.PayloadReader;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.format.Steps;
import dev.odradek.broker.schema.json.JsonTrees;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/// Avro for the registry, which loads it by name.
public final class AvroFormat implements SchemaFormat {
    /// The attributes that Avro prints in a fixed order, before all others.
    private static final Set<String> STANDARD =
            Set.of(
                    "type",
                    "name",
                    "namespace",
                    "doc",
                    "fields",
                    "symbols",
                    "items",
                    "values",
                    "size",
                    "default",
                    "order",
                    "aliases");

    private static final Set<String> NESTING = Set.of("type", "fields", "items", "values");

    @Override
    @SuppressWarnings("deprecation") // Nothing else prints references as names.
    public ParsedSchema parse(List<Source> sources) {
        AvroReferences.Linked linked = AvroReferences.parse(sources);
        try {
            String canonical = linked.schema().toString(linked.referenced(), false);
            // Printing inlines forward references, which can nest the schema further.
            return new Parsed(linked.schema(), canonical, normalize(canonical), sources.size() > 1);
        } catch (RuntimeException e) {
            throw new DecodingException(String.valueOf(e.getMessage()));
        }
    }

    private static String normalize(String text) {
        return normalize(JsonTrees.parse(text, false)).toString();
    }

    /// Sorts custom properties and the members of defaults.
    private static JsonNode normalize(JsonNode schema) {
        if (schema.isArray()) {
            ArrayNode copy = JsonNodeFactory.instance.arrayNode();
            schema.forEach(each -> copy.add(normalize(each)));
            return copy;
        }
        if (!schema.isObject()) {
            return schema;
        }
        ObjectNode copy = JsonNodeFactory.instance.objectNode();
        schema.propertyStream()
                .sorted(
                        Comparator.comparing(each ->
                                STANDARD.contains(each.getKey()) ? "" : "." + each.getKey()))
                .forEach(each ->
                        copy.set(
                                each.getKey(),
                                NESTING.contains(each.getKey())
                                        ? normalize(each.getValue())
                                        : JsonTrees.sorted(each.getValue())));
        return copy;
    }

    private record Parsed(Schema schema, String canonical, String normalized, boolean hasReferences)
            implements ParsedSchema {
        @Override
        public @Nullable String inlined() {
            try {
                return hasReferences ? normalize(schema.toString()) : null;
            } catch (DecodingException | AvroRuntimeException | StackOverflowError _) {
                // It exceeds a limit, so no client can send it either.
                return null;
            }
        }

        @Override
        public boolean definesRecord(String name) {
            return (schema.isUnion() ? schema.getTypes() : List.of(schema))
                    .stream().anyMatch(each -> each.getFullName().equals(name));
        }

        @Override
        public List<Flaw> flaws() {
            return AvroRules.invalidNames(schema);
        }

        @Override
        public void checkDefaults() {
            AvroRules.checkDefaults(schema);
        }

        @Override
        public List<String> incompatibilities(ParsedSchema writer, Steps steps) {
            return AvroCompatibility.check(schema, ((Parsed) writer).schema, steps);
        }

        @Override
        public void validate(byte[] data, int start, Steps steps) {
            AvroValidator.validate(schema, data, start, steps);
        }

        @Override
        public PayloadReader reader() {
            return AvroPayload.reader(schema);
        }

        @Override
        public byte[] encode(String json, @Nullable String message) {
            return AvroEncoder.encode(schema, JsonInput.parse(json));
        }
    }
}
