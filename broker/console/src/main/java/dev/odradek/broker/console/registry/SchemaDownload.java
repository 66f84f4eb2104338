package dev.odradek.broker.console.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.format.SchemaCompilers;
import dev.odradek.broker.format.SchemaType;
import dev.odradek.broker.format.SchemaWeight;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Downloads one schema and, recursively, the schemas that it refers to.
final class SchemaDownload {
    static final int REFERENCES_MAX = 100;

    /// The maximum size of a schema together with its references.
    static final int CHARS_MAX = 1024 * 1024;

    /// The prefix of a subject that names its context, as in `:.staging:orders-value`.
    private static final Pattern CONTEXT = Pattern.compile(":\\.[^:]*:");

    private record Reference(String name, String subject, long version) {
        /// A subject without a context is in that of the schema that refers to it.
        Reference inContextOf(String referrer) {
            Matcher context = CONTEXT.matcher(referrer);
            return context.lookingAt() && !CONTEXT.matcher(subject).lookingAt()
                    ? new Reference(name, context.group() + subject, version)
                    : this;
        }

        /// Records keep referring to versions that were soft-deleted.
        String path() {
            return "/subjects/%s/versions/%s?deleted=true".formatted(encode(subject), version);
        }

        @Override
        public String toString() {
            return "version " + version + " of subject " + subject;
        }
    }

    private final RegistryClient client;
    private final List<Source> sources = new ArrayList<>();
    private final Set<String> names = new HashSet<>();
    private final Set<Reference> unfinished = new HashSet<>();
    private int sizeChars;

    private SchemaDownload(RegistryClient client) {
        this.client = client;
    }

    static Lookup run(RegistryClient client, SchemaCompilers compilers, SchemaKey key)
            throws RegistryUnavailableException {
        String id = key.tag().name();
        try {
            Map<String, Object> response = find(client, key);
            if (response == null) {
                return new Lookup.Missing("The schema registry has no schema with ID " + id);
            }
            SchemaType type = type(response);
            var download = new SchemaDownload(client);
            // JSON is readable without its schema.
            if (type != SchemaType.JSON) {
                download.add("schema " + id, key.subject(), response);
            }
            List<Source> sources = List.copyOf(download.sources);
            long weightBytes = SchemaWeight.of(type, sources);
            SchemaWeight.requireWithinLimit(weightBytes, Runtime.getRuntime().maxMemory());
            return new Lookup.Found(
                    type.displayName(), weightBytes, () -> compilers.of(type).compile(sources));
        } catch (DecodingException e) {
            return new Lookup.Missing("Schema " + id + " cannot be downloaded: " + e.reason());
        }
    }

    /// The subject lacks the schema if the producer names subjects differently, or if the record
    /// was copied from another topic. The default context then applies.
    private static @Nullable Map<String, Object> find(RegistryClient client, SchemaKey key)
            throws RegistryUnavailableException {
        if (key.tag().guid() != null) {
            return client.get("/schemas/guids/" + key.tag().name());
        }
        String path = "/schemas/ids/" + key.tag().name();
        Map<String, Object> response = client.get(path + "?subject=" + encode(key.subject()));
        return response == null ? client.get(path) : response;
    }

    private static String encode(String subject) {
        return URLEncoder.encode(subject, UTF_8).replace("+", "%20");
    }

    /// Registries omit the type of Avro schemas.
    private static SchemaType type(Map<String, Object> response) {
        String name = response.get("schemaType") instanceof String given ? given : "AVRO";
        try {
            return SchemaType.valueOf(name);
        } catch (IllegalArgumentException _) {
            throw new DecodingException("its type " + name + " is not supported");
        }
    }

    private void add(String name, String subject, Map<String, Object> response)
            throws RegistryUnavailableException {
        if (!(response.get("schema") instanceof String text)) {
            throw new DecodingException("the response contains no schema");
        }
        sizeChars += name.length() + text.length();
        if (sizeChars > CHARS_MAX) {
            throw new DecodingException("it exceeds " + CHARS_MAX + " characters");
        }
        String referrer = response.get("subject") instanceof String qualified ? qualified : subject;
        for (Reference reference : references(response)) {
            follow(reference.inContextOf(referrer));
        }
        sources.add(new Source(name, text));
    }

    /// Only the first reference of each name counts, even if later ones have other versions,
    /// because the serializers write records that way. Source: Confluent AbstractSchemaProvider.
    private void follow(Reference reference) throws RegistryUnavailableException {
        if (unfinished.contains(reference)) {
            throw new DecodingException("its references form a cycle through " + reference);
        }
        if (!names.add(reference.name())) {
            return;
        }
        checkReferenceCount(names.size());
        Map<String, Object> response = client.get(reference.path());
        if (response == null) {
            throw new DecodingException("it refers to " + reference + ", which does not exist");
        }
        unfinished.add(reference);
        add(reference.name(), reference.subject(), response);
        unfinished.remove(reference);
    }

    private static List<Reference> references(Map<String, Object> response) {
        if (!(response.get("references") instanceof List<?> listed)) {
            return List.of();
        }
        checkReferenceCount(listed.size());
        return listed.stream().map(SchemaDownload::reference).toList();
    }

    private static Reference reference(Object listed) {
        if (listed instanceof Map<?, ?> fields
                && fields.get("name") instanceof String name
                && fields.get("subject") instanceof String subject
                && fields.get("version") instanceof Long version) {
            return new Reference(name, subject, version);
        }
        throw new DecodingException("it has a reference without name, subject or version");
    }

    private static void checkReferenceCount(int count) {
        if (count > REFERENCES_MAX) {
            throw new DecodingException("it has more than " + REFERENCES_MAX + " references");
        }
    }
}
