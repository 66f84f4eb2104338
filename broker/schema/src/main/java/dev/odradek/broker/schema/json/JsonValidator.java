package dev.odradek.broker.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.BasicDialectRegistry;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.resource.SchemaLoader;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.Flaw;
import dev.odradek.broker.format.Steps;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Validates JSON against one schema. It loads only the private documents of that schema and the
/// library's bundled meta-schemas. `format` is not enforced. Thread-safe.
///
/// The library is json-schema-validator, because it supports all drafts and lets the caller choose
/// what it loads.
final class JsonValidator {
    private static final Map<JsonSchemaDraft, JsonValidator> META_SCHEMAS =
            new ConcurrentHashMap<>();

    private static final List<Dialect> DIALECTS =
            Stream.of(JsonSchemaDraft.values()).map(MeteredKeyword::dialectOf).toList();

    /// The library loads a copy of a subschema for each spelling of a `$ref` to it, and a `then`
    /// with an ID twice. Such copies can be nested, and are never released.
    private static final int LOADED_PARTS_PER_VALUE = 4;

    private static final int LOADED_PARTS_MIN = 100_000;

    /// A meta-schema applies a fixed number of keywords to each value.
    private static final int META_STEPS_PER_CHAR = 100;

    private final SchemaRegistry registry;
    private final SchemaLocation location;
    private final AtomicLong loadablePartsLeft;

    /// @param documents returns the text of a private URI
    /// @param values the number of JSON values in those documents
    JsonValidator(
            String uri,
            JsonSchemaDraft draft,
            Function<String, @Nullable String> documents,
            long values) {
        SchemaRegistryConfig config =
                SchemaRegistryConfig.builder()
                        .formatAssertionsEnabled(false)
                        .locale(Locale.ENGLISH)
                        .preloadSchema(false)
                        .regularExpressionFactory(
                                regex -> text -> Evaluation.current().matches(regex, text))
                        .build();
        this.registry =
                SchemaRegistry.withDefaultDialect(
                        draft.version,
                        builder ->
                                builder.schemaRegistryConfig(config)
                                        .dialectRegistry(new BasicDialectRegistry(DIALECTS))
                                        .schemaLoader(loader -> restrict(loader, documents)));
        this.location = SchemaLocation.of(uri);
        this.loadablePartsLeft = new AtomicLong(LOADED_PARTS_MIN + LOADED_PARTS_PER_VALUE * values);
    }

    private static void restrict(
            SchemaLoader.Builder loader, Function<String, @Nullable String> documents) {
        loader.allow(iri -> isLocal(iri.toString()))
                .resourceLoaders(loaders -> loaders.resources(documents::apply));
    }

    private static boolean isLocal(String uri) {
        return uri.startsWith(Documents.PRIVATE) || JsonSchemaDraft.ofMetaSchema(uri) != null;
    }

    static JsonValidator ofMetaSchema(JsonSchemaDraft draft) {
        return META_SCHEMAS.computeIfAbsent(
                draft, _ -> new JsonValidator(draft.version.getDialectId(), draft, _ -> null, 0));
    }

    /// A pattern that cannot be evaluated first matches everything, and then nothing. Under `not`
    /// or `patternProperties`, only the latter accepts valid values.
    ///
    /// @throws DecodingException if the value does not match
    void validate(JsonNode value, Steps steps) {
        var first = new Evaluation(steps, this::onLoad, 1, true);
        var errors = first.apply(this::schema, value);
        if (errors.isEmpty()
                || (first.hasAssumed()
                        && new Evaluation(steps, this::onLoad, 1, false)
                                .apply(this::schema, value)
                                .isEmpty())) {
            return;
        }
        throw new DecodingException(describe(errors.getFirst()));
    }

    /// The library loads it on first use, and the targets of its references when it reaches them.
    private Schema schema() {
        return registry.getSchema(location);
    }

    private void onLoad(long parts) {
        if (loadablePartsLeft.addAndGet(-parts) < 0) {
            throw new DecodingException(
                    "the schema expands to too many subschemas. Move those that have a $id, or that a $ref names, to its top-level definitions");
        }
    }

    /// Applies this meta-schema. A flaw is identified by the rule and the value, not by its place.
    List<Flaw> flaws(JsonNode schema, int sizeChars) {
        var flaws = new LinkedHashMap<String, Flaw>();
        var steps = new Steps();
        var evaluation =
                new Evaluation(
                        new Steps(Steps.STEPS_MAX + (long) META_STEPS_PER_CHAR * sizeChars),
                        this::onLoad,
                        Flaw.COUNT_MAX,
                        true);
        for (var error : evaluation.apply(this::schema, schema)) {
            String key = error.getSchemaLocation() + " " + error.getInstanceNode().asText();
            if (!flaws.containsKey(key)) {
                String description = describe(error);
                // Each description may repeat a long path.
                steps.take(description.length());
                flaws.put(key, new Flaw(key, description));
            }
        }
        return List.copyOf(flaws.values());
    }

    private static String describe(com.networknt.schema.Error error) {
        String path = error.getInstanceLocation().toString();
        return (path.isEmpty() ? "" : "at " + path + ": ") + error.getMessage();
    }
}
