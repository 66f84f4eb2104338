package dev.odradek.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.Flaw;
import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.PayloadReader;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.format.SchemaType;
import dev.odradek.broker.format.Steps;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stands in for the schema formats, whose libraries are not on this module's class path. Any text
/// is a schema, and is compatible with all others.
public record AnySchema(String canonical) implements ParsedSchema {
    /// The only schema that rejects payloads: none matches it, as in JSON Schema.
    public static final String UNSATISFIABLE = "false";

    public static SchemaFormat format(SchemaType type) {
        return sources -> new AnySchema(sources.getLast().text());
    }

    @Override
    public String normalized() {
        return canonical;
    }

    @Override
    public boolean definesRecord(String name) {
        return false;
    }

    @Override
    public List<Flaw> flaws() {
        return List.of();
    }

    @Override
    public List<String> incompatibilities(ParsedSchema writer, Steps steps) {
        return List.of();
    }

    @Override
    public void validate(byte[] data, int start, Steps steps) {
        if (canonical.equals(UNSATISFIABLE)) {
            throw new DecodingException("The schema allows no value");
        }
    }

    /// Shows any payload as the text of the schema.
    @Override
    public PayloadReader reader() {
        return (_, _, out) -> out.string(canonical);
    }

    @Override
    public byte[] encode(String json, @Nullable String message) {
        return json.getBytes(UTF_8);
    }
}
