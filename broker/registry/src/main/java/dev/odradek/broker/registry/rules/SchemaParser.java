package dev.odradek.broker.registry.rules;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.format.SchemaType;
import dev.odradek.broker.registry.state.Guids;
import dev.odradek.broker.registry.state.Reference;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.Schema;
import dev.odradek.broker.registry.state.Version;
import dev.odradek.broker.registry.state.VersionKey;
import dev.odradek.broker.registry.state.Versions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Resolves the references of schemas, parses them, and caches the results. Thread-safe.
public final class SchemaParser {
    static final int REFERENCES_MAX = 100;

    /// A parsed schema takes many times the memory of its text.
    private static final int PARSED_CHARS_MAX = 2 << 20;

    private static final int SOURCES_CHARS_MAX = 4 << 20;
    private static final int ENTRY_CHARS = 256;
    private static final int FORMS_CHARS_MAX = 64 << 20;

    /// All that determines the result of parsing, so that cached results never become invalid.
    ///
    /// @param firsts the sources that clients load, which follow each reference name only once
    private record Input(String type, List<Source> sources, List<Source> firsts) {
        static Input of(Versions versions, String context, Schema schema) {
            List<Source> all = SchemaParser.sources(versions, context, schema, false);
            boolean repeatsName = all.stream().map(Source::name).distinct().count() < all.size();
            return new Input(
                    schema.type(),
                    all,
                    repeatsName ? SchemaParser.sources(versions, context, schema, true) : all);
        }

        long weight() {
            return ENTRY_CHARS + sources.stream().mapToLong(each -> each.text().length()).sum();
        }
    }

    /// The fingerprints of a schema's canonical, normalized and inlined text, and of its message
    /// indexes.
    record Forms(UUID canonical, UUID normalized, @Nullable UUID inlined, UUID indexes) {
        static Forms of(ParsedSchema schema) {
            return new Forms(
                    Guids.fingerprint(schema.canonical()),
                    Guids.fingerprint(schema.normalized()),
                    schema.inlined() instanceof String text ? Guids.fingerprint(text) : null,
                    Guids.fingerprint(schema.messageIndexes().toString()));
        }
    }

    private final Function<SchemaType, SchemaFormat> formats;
    private final BoundedCache<Input, ParsedSchema> parsed = new BoundedCache<>(PARSED_CHARS_MAX);

    /// Only for stored schemas, whose text is in memory anyway.
    private final BoundedCache<Input, Optional<Forms>> forms = new BoundedCache<>(FORMS_CHARS_MAX);

    private final BoundedCache<String, Integer> jsonHashes = new BoundedCache<>(FORMS_CHARS_MAX);

    public SchemaParser(Function<SchemaType, SchemaFormat> formats) {
        this.formats = formats;
    }

    /// @param context that of the schema
    /// @throws DecodingException if the schema is invalid, or a reference does not exist
    public ParsedSchema parse(Versions versions, String context, Schema schema) {
        return parse(Input.of(versions, context, schema));
    }

    /// Like [#parse(Versions, String, Schema)], with the error for a client.
    ///
    /// @param name completes "Invalid"
    public ParsedSchema parseOrReject(
            Versions versions, String context, Schema schema, String name) {
        try {
            return parse(versions, context, schema);
        } catch (DecodingException e) {
            throw Code.INVALID_SCHEMA.because("Invalid %s: %s", name, e.reason());
        }
    }

    /// Returns null if the version cannot be parsed.
    @Nullable Forms forms(Versions versions, Version version) {
        try {
            var input = Input.of(versions, version.subject().context(), version.schema());
            Optional<Forms> known = forms.get(input);
            if (known == null) {
                known = formsOf(input);
                forms.put(input, known, input.weight());
            }
            return known.orElse(null);
        } catch (DecodingException _) {
            return null;
        }
    }

    private Optional<Forms> formsOf(Input input) {
        try {
            return Optional.of(Forms.of(parse(input)));
        } catch (DecodingException _) {
            return Optional.empty();
        }
    }

    /// Whether a version's text is this JSON. A mismatch is decided by a cached hash.
    boolean hasJson(Version version, PlainJson json) {
        String text = version.schema().text();
        Integer hash = jsonHashes.get(text);
        if (hash == null) {
            hash = PlainJson.of(text).hash();
            jsonHashes.put(text, hash, (long) ENTRY_CHARS + text.length());
        }
        return hash == json.hash() && json.equals(PlainJson.of(text));
    }

    private ParsedSchema parse(Input input) {
        ParsedSchema known = parsed.get(input);
        if (known == null) {
            SchemaFormat format = formats.apply(type(input.type()));
            try {
                known = format.parse(input.firsts());
            } catch (DecodingException e) {
                if (input.firsts().size() == input.sources().size()) {
                    throw e;
                }
                // One name may stand for unrelated schemas.
                known = format.parse(input.sources());
            }
            parsed.put(input, known, input.weight());
        }
        return known;
    }

    /// @throws DecodingException if there is no such type
    private static SchemaType type(String name) {
        return SchemaType.named(name)
                .orElseThrow(() ->
                        new DecodingException(
                                "the schema type must be AVRO, PROTOBUF or JSON, not " + name));
    }

    /// Returns the schema and all that it refers to, each after its own references.
    ///
    /// @throws DecodingException if a reference does not exist, or they exceed a limit
    private static List<Source> sources(
            Versions versions, String context, Schema schema, boolean onlyFirsts) {
        var sources = new ArrayList<Source>();
        addReferences(versions, context, schema, onlyFirsts, new HashSet<>(), sources);
        sources.add(source("default", schema));
        if (new Input(schema.type(), sources, sources).weight() > SOURCES_CHARS_MAX) {
            throw new DecodingException(
                    "with its references, it exceeds " + SOURCES_CHARS_MAX + " characters");
        }
        return sources;
    }

    /// Editors on Windows begin a file with a byte order mark, which tools then send along.
    private static Source source(String name, Schema schema) {
        String text = schema.text();
        return new Source(name, text.startsWith("\uFEFF") ? text.substring(1) : text);
    }

    private static void addReferences(
            Versions versions,
            String context,
            Schema schema,
            boolean onlyFirsts,
            Set<Object> seen,
            List<Source> sources) {
        for (Reference reference : schema.references()) {
            VersionKey key = reference.target(context);
            if (!seen.add(onlyFirsts ? reference.name() : Map.entry(reference.name(), key))) {
                continue;
            }
            if (seen.size() > REFERENCES_MAX) {
                throw new DecodingException(
                        "it has more than " + REFERENCES_MAX + " direct and indirect references");
            }
            Version target = versions.get(key);
            if (target == null || !target.schema().type().equals(schema.type())) {
                throw new DecodingException(
                        "it refers to "
                                + key
                                + (target == null
                                        ? ", which does not exist"
                                        : ", which has another schema type"));
            }
            addReferences(
                    versions,
                    target.subject().context(),
                    target.schema(),
                    onlyFirsts,
                    seen,
                    sources);
            sources.add(source(reference.name(), target.schema()));
        }
    }
}
