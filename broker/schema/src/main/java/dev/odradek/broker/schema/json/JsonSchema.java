package dev.odradek.broker.schema.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.broker.format.CompatibilityPolicy;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.Flaw;
import dev.odradek.broker.format.JsonPayload;
import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.PayloadReader;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.format.Steps;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A parsed JSON Schema.
public final class JsonSchema implements ParsedSchema {
    private final JsonNode tree;
    private final String canonical;
    private final Documents documents;
    private @Nullable JsonValidator validator;

    /// @throws DecodingException if the schema is invalid
    public JsonSchema(List<Source> sources) {
        this.tree = JsonTrees.parse(sources.getLast().text(), false);
        this.canonical = tree.toString();
        this.documents = new Documents(sources);
    }

    @Override
    public String canonical() {
        return canonical;
    }

    @Override
    public String normalized() {
        return JsonTrees.sorted(tree).toString();
    }

    @Override
    public boolean definesRecord(String name) {
        return name.equals(tree.path("title").textValue());
    }

    @Override
    public List<Flaw> flaws() {
        return JsonValidator.ofMetaSchema(Documents.draftOf(tree)).flaws(tree, canonical.length());
    }

    @Override
    public List<String> incompatibilities(ParsedSchema writer, Steps steps) {
        return incompatibilities(writer, CompatibilityPolicy.PROVEN, steps);
    }

    @Override
    public List<String> incompatibilities(
            ParsedSchema writer, CompatibilityPolicy policy, Steps steps) {
        return JsonCompatibility.check(
                documents.main(), ((JsonSchema) writer).documents.main(), policy, steps);
    }

    @Override
    public void validate(byte[] data, int start, Steps steps) {
        validator()
                .validate(
                        JsonTrees.parse(new String(data, start, data.length - start, UTF_8), false),
                        steps);
    }

    @Override
    public PayloadReader reader() {
        return JsonPayload::read;
    }

    @Override
    public byte[] encode(String json, @Nullable String message) {
        byte[] payload = json.getBytes(UTF_8);
        validate(payload, 0);
        return payload;
    }

    private synchronized JsonValidator validator() {
        if (validator == null) {
            validator =
                    new JsonValidator(
                            documents.mainUri(),
                            Documents.draftOf(tree),
                            documents::text,
                            documents.valueCount());
        }
        return validator;
    }
}
