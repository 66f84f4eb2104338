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
import java.util.concurrent.atomic.AtomicInteger;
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

    /// Avro builds the full name of each.
    private static final int ALIASES_MAX = 10_000;

    @Override
    @SuppressWarnings("deprecation") // Nothing else prints references as names.
    public ParsedSchema parse(List<Source> sources) {
        List<Source> references = sources.subList(0, sources.size() - 1);
        try {
            references.forEach(each -> withinLimits(each.text()));
            Schema.Parser parser = AvroReferences.parserWith(references);
            List<Schema> referenced = List.copyOf(parser.getTypes().values());
            Schema schema = parser.parse(withinLimits(sources.getLast().text()));
            String canonical = schema.toString(referenced, false);
            // Printing inlines forward references, which can nest the schema further.
            return new Parsed(schema, canonical, normalize(canonical), !references.isEmpty());
        } catch (RuntimeException e) {
            // Avro reports invalid schemas with many kinds of exceptions.
            String reason = String.valueOf(e.getMessage());
            // If the whole schema is an undefined name, Avro reports its own placeholder instead.
            throw new DecodingException(
                    reason.contains("compiler.UnresolvedSchema")
                            ? "Undefined schema: " + sources.getLast().text()
                            : reason);
        }
    }

    private static String withinLimits(String text) {
        var aliases = new AtomicInteger();
        JsonTrees.forEach(
                JsonTrees.parse(text, true),
                node -> {
                    if (aliases.addAndGet(node.path("aliases").size()) > ALIASES_MAX) {
                        throw new DecodingException("it has more than " + ALIASES_MAX + " aliases");
                    }
                    if (node.has("type")
                            && node.path("name").asText().length()
                                            + node.path("namespace").asText().length()
                                    > NAME_CHARS_MAX) {
                        throw new DecodingException(
                                "it has a name of more than " + NAME_CHARS_MAX + " characters");
                    }
                });
        return text;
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
        public void validate(byte[] data, int start) {
            AvroValidator.validate(schema, data, start);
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
