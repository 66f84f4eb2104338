package dev.odradek.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.schema.json.JsonTrees;
import java.util.HashSet;
import java.util.List;
import org.apache.avro.Schema;

/// Parses an Avro schema with the types that it refers to. Avro cannot redefine a type, so one that
/// is reached again, even under another reference name, is skipped.
final class AvroReferences {
    /// Avro builds the full name of each, and compares it with all others of the same hash code.
    private static final int ALIASES_MAX = 10_000;

    /// @param referenced the named types of the references
    record Linked(Schema schema, List<Schema> referenced) {}

    private int aliases;

    private AvroReferences() {}

    /// @param sources each after those that it refers to. The last is the schema itself
    /// @throws DecodingException if a schema is invalid, or exceeds a limit
    static Linked parse(List<Source> sources) {
        try {
            return new AvroReferences().link(sources);
        } catch (RuntimeException e) {
            // Avro reports invalid schemas with many kinds of exceptions.
            throw new DecodingException(String.valueOf(e.getMessage()));
        }
    }

    private Linked link(List<Source> sources) {
        List<Schema> referenced = List.of();
        var texts = new HashSet<String>();
        for (Source reference : sources.subList(0, sources.size() - 1)) {
            JsonNode tree = treeOf(reference);
            String name = fullName(tree);
            if (texts.add(reference.text())
                    && referenced.stream().noneMatch(each -> each.getFullName().equals(name))) {
                var types = new AvroTypes(referenced);
                var _ = parse(reference, tree, types);
                referenced = types.resolved();
            }
        }
        Source own = sources.getLast();
        return new Linked(parse(own, treeOf(own), new AvroTypes(referenced)), referenced);
    }

    private static JsonNode treeOf(Source source) {
        return JsonTrees.parse(source.text(), true);
    }

    private Schema parse(Source source, JsonNode tree, AvroTypes types) {
        JsonTrees.forEach(tree, this::checkLimits);
        // Registries accept defaults that the specification does not.
        return new Schema.Parser(types).setValidateDefaults(false).parse(source.text());
    }

    private void checkLimits(JsonNode node) {
        aliases += node.path("aliases").size();
        if (aliases > ALIASES_MAX) {
            throw new DecodingException(
                    "with its references, it has more than " + ALIASES_MAX + " aliases");
        }
        if (node.has("type")
                && node.path("name").asText().length() + node.path("namespace").asText().length()
                        > SchemaFormat.NAME_CHARS_MAX) {
            throw new DecodingException(
                    "it has a name of more than " + SchemaFormat.NAME_CHARS_MAX + " characters");
        }
    }

    /// Returns an empty string unless the schema is a named type.
    private static String fullName(JsonNode schema) {
        String name = schema.path("name").asText("");
        String namespace = schema.path("namespace").asText("");
        return name.contains(".") || namespace.isEmpty() ? name : namespace + "." + name;
    }
}
