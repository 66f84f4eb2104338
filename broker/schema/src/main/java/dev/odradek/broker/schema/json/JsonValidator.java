package dev.odradek.broker.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.resource.SchemaLoader;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.Flaw;
import dev.odradek.broker.format.Steps;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Validates JSON against one schema. It loads only the private documents of that schema and the
/// library's bundled meta-schemas. `format` is not enforced. Thread-safe.
///
/// The library is json-schema-validator, because it supports all drafts and lets the caller choose
/// what it loads.
final class JsonValidator {
    private static final Map<JsonSchemaDraft, JsonValidator> META_SCHEMAS =
            new ConcurrentHashMap<>();

    /// Alternatives can multiply the work for each level of a value.
    private static final int STEPS_PER_CHAR = 100;

    private static final int STEPS_MIN = 10_000;

    /// A pattern that cannot be evaluated matches everything in the first, and nothing in the
    /// second. Under `not` or `patternProperties`, only the second accepts valid values.
    private final Schema assumingMatches;

    private final Schema assumingMismatches;
    private volatile boolean hasAssumed;

    /// @param documents returns the text of a private URI
    JsonValidator(String uri, JsonSchemaDraft draft, Function<String, @Nullable String> documents) {
        this.assumingMatches = load(uri, draft, documents, true);
        this.assumingMismatches = load(uri, draft, documents, false);
    }

    private Schema load(
            String uri,
            JsonSchemaDraft draft,
            Function<String, @Nullable String> documents,
            boolean assumption) {
        SchemaRegistryConfig config =
                SchemaRegistryConfig.builder()
                        .formatAssertionsEnabled(false)
                        .locale(Locale.ENGLISH)
                        .preloadSchema(false)
                        .regularExpressionFactory(regex -> {
                            if (!Patterns.canEvaluate(regex)) {
                                hasAssumed = true;
                            }
                            return text -> Patterns.matches(regex, text, assumption);
                        })
                        .build();
        return SchemaRegistry.withDefaultDialect(
                        draft.version,
                        registry ->
                                registry.schemaRegistryConfig(config)
                                        .schemaLoader(loader -> restrict(loader, documents)))
                .getSchema(SchemaLocation.of(uri));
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
                draft, _ -> new JsonValidator(draft.version.getDialectId(), draft, _ -> null));
    }

    /// @throws DecodingException if the value does not match
    void validate(JsonNode value, int sizeChars) {
        try {
            validate(assumingMatches, value, sizeChars);
        } catch (DecodingException e) {
            if (!hasAssumed || !accepts(assumingMismatches, value, sizeChars)) {
                throw e;
            }
        }
    }

    private static boolean accepts(Schema schema, JsonNode value, int sizeChars) {
        try {
            validate(schema, value, sizeChars);
            return true;
        } catch (DecodingException _) {
            return false;
        }
    }

    private static void validate(Schema schema, JsonNode value, int sizeChars) {
        var errors = errors(schema, value, sizeChars, 1);
        if (!errors.isEmpty()) {
            throw new DecodingException(describe(errors.getFirst()));
        }
    }

    /// Applies this meta-schema. A flaw is identified by the rule and the value, not by its place.
    List<Flaw> flaws(JsonNode schema, int sizeChars) {
        var flaws = new LinkedHashMap<String, Flaw>();
        var steps = new Steps();
        for (var error : errors(assumingMatches, schema, sizeChars, Flaw.COUNT_MAX)) {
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

    private static List<com.networknt.schema.Error> errors(
            Schema schema, JsonNode value, int sizeChars, int wanted) {
        var steps = new Steps(STEPS_MIN + (long) STEPS_PER_CHAR * sizeChars);
        var context =
                new ExecutionContext(schema.createExecutionContext().getExecutionConfig()) {
                    @Override
                    public void evaluationPathAddLast(String keyword) {
                        steps.take();
                        // The library would keep all errors.
                        List<?> errors = getErrors();
                        if (errors.size() > wanted) {
                            errors.subList(wanted, errors.size()).clear();
                        }
                        super.evaluationPathAddLast(keyword);
                    }

                    /// The library also applies `uniqueItems` to the values of an object.
                    @Override
                    public void addError(com.networknt.schema.Error error) {
                        if (!"uniqueItems".equals(error.getKeyword())
                                || error.getInstanceNode().isArray()) {
                            super.addError(error);
                        }
                    }
                };
        try {
            schema.validate(context, value);
        } catch (StackOverflowError _) {
            throw new DecodingException("it is nested too deeply");
        } catch (RuntimeException e) {
            // The library links lazily, and reports an invalid schema with several exceptions.
            throw new DecodingException(String.valueOf(e.getMessage()));
        }
        return context.getErrors();
    }
}
