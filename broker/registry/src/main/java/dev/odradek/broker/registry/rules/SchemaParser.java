package dev.odradek.broker.registry.rules;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.base.json.JsonWeight;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.format.SchemaType;
import dev.odradek.broker.format.SchemaWeight;
import dev.odradek.broker.registry.state.Guids;
import dev.odradek.broker.registry.state.Reference;
import dev.odradek.broker.registry.state.RegistryException;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.Schema;
import dev.odradek.broker.registry.state.Version;
import dev.odradek.broker.registry.state.VersionKey;
import dev.odradek.broker.registry.state.Versions;
import java.util.ArrayList;
import java.util.Collections;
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

    private static final int SOURCES_CHARS_MAX = 4 << 20;

    // The parts of the heap for each cache.
    private static final int PARSED_SHARE = 16;
    private static final int FORMS_SHARE = 64;
    private static final int HASHES_SHARE = 256;

    /// A schema that weighs more than this part of the heap is one of the [LargeSchemas].
    private static final int LARGE_SHARE = 128;

    private static final int SOURCE_BYTES = 256;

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

        long textBytes() {
            return sources.stream()
                    .mapToLong(each ->
                            SOURCE_BYTES + JsonWeight.of(each.name()) + JsonWeight.of(each.text()))
                    .sum();
        }

        WeakKey weakKey() {
            var texts = new ArrayList<>(List.of(type));
            sources.forEach(each -> Collections.addAll(texts, each.name(), each.text()));
            if (!firsts.equals(sources)) {
                // An odd element separates the lists.
                texts.add("");
                firsts.forEach(each -> Collections.addAll(texts, each.name(), each.text()));
            }
            return new WeakKey(texts);
        }
    }

    /// @param weightBytes the [SchemaWeight]
    record Parsed(ParsedSchema schema, long weightBytes) {}

    /// The fingerprints of a schema's canonical, normalized and inlined text, and of its message
    /// indexes.
    record Forms(UUID canonical, UUID normalized, @Nullable UUID inlined, UUID indexes) {
        static Forms of(ParsedSchema schema) {
            return new Forms(
                    Guids.fingerprint(schema.canonical()),
                    Guids.fingerprint(schema.normalized()),
                    schema.inlined() instanceof String text ? Guids.fingerprint(text) : null,
                    Guids.fingerprint(schema.declarationIndexes().toString()));
        }
    }

    private final Function<SchemaType, SchemaFormat> formats;
    private final long heapBytes;
    private final BoundedCache<Input, Parsed> parsed;
    private final LargeSchemas large;

    /// Only for stored schemas, whose text is in memory anyway.
    private final BoundedCache<WeakKey, Optional<Forms>> forms;

    private final BoundedCache<WeakKey, Integer> jsonHashes;

    public SchemaParser(Function<SchemaType, SchemaFormat> formats) {
        this(formats, Runtime.getRuntime().maxMemory());
    }

    /// @param heapBytes the size of the heap, which all limits follow
    public SchemaParser(Function<SchemaType, SchemaFormat> formats, long heapBytes) {
        this.formats = formats;
        this.heapBytes = heapBytes;
        this.parsed = new BoundedCache<>(cacheBytes(false));
        this.large = new LargeSchemas(cacheBytes(true));
        this.forms = new BoundedCache<>(heapBytes / FORMS_SHARE);
        this.jsonHashes = new BoundedCache<>(heapBytes / HASHES_SHARE);
    }

    /// Parses the schema of a request. Unlike a stored one, it must be within the [SchemaWeight]
    /// limit.
    ///
    /// @throws RegistryException if it is invalid or too large
    ParsedSchema parseRequested(Versions versions, String context, Schema schema) {
        try {
            return parse(Input.of(versions, context, schema), true).schema();
        } catch (DecodingException e) {
            throw Code.INVALID_SCHEMA.because("Invalid schema: %s", e.reason());
        }
    }

    /// @param context that of the schema
    /// @throws DecodingException if the schema is invalid, or a reference does not exist
    public ParsedSchema parse(Versions versions, String context, Schema schema) {
        return weighed(versions, context, schema).schema();
    }

    Parsed weighed(Versions versions, String context, Schema schema) {
        return parse(Input.of(versions, context, schema), false);
    }

    boolean isLarge(long weightBytes) {
        return weightBytes > heapBytes / LARGE_SHARE;
    }

    /// Returns the total weight of the large schemas, or of the others, that stay parsed.
    long cacheBytes(boolean ofLarge) {
        return ofLarge ? SchemaWeight.bytesMax(heapBytes) : heapBytes / PARSED_SHARE;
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
            WeakKey key = input.weakKey();
            Optional<Forms> known = forms.get(key);
            if (known == null) {
                known = formsOf(input);
                forms.put(key, known, key.entryBytes());
            }
            return known.orElse(null);
        } catch (DecodingException _) {
            return null;
        }
    }

    private Optional<Forms> formsOf(Input input) {
        try {
            return Optional.of(Forms.of(parse(input, false).schema()));
        } catch (DecodingException _) {
            return Optional.empty();
        }
    }

    /// Whether a version's text is this JSON. A mismatch is decided by a cached hash.
    boolean hasJson(Version version, PlainJson json) {
        String text = version.schema().text();
        var key = new WeakKey(List.of(text));
        Integer hash = jsonHashes.get(key);
        if (hash == null) {
            hash = PlainJson.of(text).hash();
            jsonHashes.put(key, hash, key.entryBytes());
        }
        return hash == json.hash() && json.equals(PlainJson.of(text));
    }

    private Parsed parse(Input input, boolean isLimited) {
        Parsed known = parsed.get(input);
        long weightBytes =
                known != null
                        ? known.weightBytes()
                        : SchemaWeight.of(type(input.type()), input.sources());
        if (isLimited) {
            SchemaWeight.requireWithinLimit(weightBytes, heapBytes);
        }
        if (known != null) {
            return known;
        }
        boolean isLarge = isLarge(weightBytes);
        ParsedSchema schema = isLarge ? large.parse(() -> read(input), weightBytes) : read(input);
        var result = new Parsed(schema, weightBytes);
        parsed.put(input, result, isLarge ? input.textBytes() : weightBytes);
        return result;
    }

    private ParsedSchema read(Input input) {
        SchemaFormat format = formats.apply(type(input.type()));
        try {
            return format.parse(input.firsts());
        } catch (DecodingException e) {
            if (input.firsts().size() == input.sources().size()) {
                throw e;
            }
            // One name may stand for unrelated schemas.
            return format.parse(input.sources());
        }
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
        if (sources.stream().mapToLong(each -> each.text().length()).sum() > SOURCES_CHARS_MAX) {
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
