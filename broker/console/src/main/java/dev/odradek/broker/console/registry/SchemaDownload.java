package dev.odradek.broker.console.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.broker.console.format.DecodingException;
import dev.odradek.broker.console.format.SchemaCompiler.Source;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Downloads one schema and, recursively, the schemas that it refers to.
final class SchemaDownload {
    static final int REFERENCES_MAX = 100;

    /// The maximum size of a schema together with its references.
    static final int CHARS_MAX = 1024 * 1024;

    private record Reference(String name, String subject, long version) {
        /// Records keep referring to versions that were soft-deleted.
        String path() {
            return "/subjects/%s/versions/%s?deleted=true"
                    .formatted(URLEncoder.encode(subject, UTF_8).replace("+", "%20"), version);
        }

        @Override
        public String toString() {
            return "version " + version + " of subject " + subject;
        }
    }

    private final RegistryClient client;
    private final List<Source> sources = new ArrayList<>();
    private final Set<Reference> started = new HashSet<>();
    private final Set<Reference> finished = new HashSet<>();
    private int sizeChars;

    private SchemaDownload(RegistryClient client) {
        this.client = client;
    }

    static Lookup run(RegistryClient client, SchemaCompilers compilers, int id)
            throws RegistryException {
        try {
            Map<String, Object> response = client.get("/schemas/ids/" + id);
            if (response == null) {
                return new Lookup.Missing("The schema registry has no schema with ID " + id);
            }
            SchemaType type = type(response);
            var download = new SchemaDownload(client);
            // JSON is readable without its schema.
            if (type != SchemaType.JSON) {
                download.add("schema " + id, response);
            }
            return new Lookup.Found(type, List.copyOf(download.sources), compilers.of(type));
        } catch (DecodingException e) {
            return new Lookup.Missing("Schema " + id + " cannot be downloaded: " + e.reason());
        }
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

    private void add(String name, Map<String, Object> response) throws RegistryException {
        if (!(response.get("schema") instanceof String text)) {
            throw new DecodingException("the response contains no schema");
        }
        sizeChars += name.length() + text.length();
        if (sizeChars > CHARS_MAX) {
            throw new DecodingException("it exceeds " + CHARS_MAX + " characters");
        }
        for (Reference reference : references(response)) {
            follow(reference);
        }
        sources.add(new Source(name, text));
    }

    private void follow(Reference reference) throws RegistryException {
        if (finished.contains(reference)) {
            return;
        }
        if (!started.add(reference)) {
            throw new DecodingException("its references form a cycle through " + reference);
        }
        checkReferenceCount(started.size());
        Map<String, Object> response = client.get(reference.path());
        if (response == null) {
            throw new DecodingException("it refers to " + reference + ", which does not exist");
        }
        add(reference.name(), response);
        finished.add(reference);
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
