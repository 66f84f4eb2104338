package dev.odradek.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.schema.json.JsonTrees;
import java.util.HashSet;
import java.util.List;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;

/// Loads the types that an Avro schema refers to. Avro cannot redefine a type, so one that is
/// reached again, even under another reference name, is skipped.
final class AvroReferences {
    private AvroReferences() {}

    static Schema.Parser parserWith(List<Source> references) {
        // Registries accept names and defaults that the specification does not, and neither
        // affects the encoding.
        var parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        var texts = new HashSet<String>();
        for (Source reference : references) {
            if (texts.add(reference.text())
                    && !parser.getTypes().containsKey(fullName(reference))) {
                parser.parse(reference.text());
            }
        }
        return parser;
    }

    /// Returns an empty string unless the schema is a named type.
    private static String fullName(Source source) {
        JsonNode schema = JsonTrees.parse(source.text(), true);
        String name = schema.path("name").asText("");
        String namespace = schema.path("namespace").asText("");
        return name.contains(".") || namespace.isEmpty() ? name : namespace + "." + name;
    }
}
