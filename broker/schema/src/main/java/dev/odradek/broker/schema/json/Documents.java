package dev.odradek.broker.schema.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.odradek.broker.format.BoundedJson;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.format.SchemaFormat;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A JSON Schema and its references, linked. A `$ref` resolves only within these documents, or to a
/// meta-schema.
///
/// Linking also gives every document, and every schema with an ID, a private URI, and rewrites each
/// `$ref` to it. The validator therefore never sees a URI that a client has chosen.
final class Documents {
    static final String PRIVATE = "schema:/";

    private static final URI ROOT = URI.create("relative:/");
    private static final Set<String> WITH_NAMED =
            Set.of(
                    "properties",
                    "patternProperties",
                    "dependencies",
                    "dependentSchemas",
                    "definitions",
                    "$defs");
    private static final Set<String> WITH_SCHEMAS =
            Set.of(
                    "items",
                    "prefixItems",
                    "additionalItems",
                    "unevaluatedItems",
                    "contains",
                    "additionalProperties",
                    "unevaluatedProperties",
                    "propertyNames",
                    "allOf",
                    "anyOf",
                    "oneOf",
                    "not",
                    "if",
                    "then",
                    "else");

    /// A schema that references can name by URI.
    private record Resource(
            URI base,
            String privateUri,
            JsonNode root,
            JsonSchemaDraft draft,
            Map<String, Subschema> anchors) {}

    private record Unlinked(Subschema schema, Resource resource) {}

    private final Map<String, Resource> resources = new HashMap<>();
    private final Map<JsonNode, Subschema> schemas = new IdentityHashMap<>();
    private final List<Subschema> all = new ArrayList<>();
    private final ArrayDeque<Unlinked> unlinked = new ArrayDeque<>();
    private final Map<String, JsonNode> rewritten = new LinkedHashMap<>();
    private final Map<String, Resource> byName = new HashMap<>();
    private int resourceCount;
    private final Subschema main;
    private final String mainUri;

    /// @throws DecodingException if a document is not a schema, or a reference does not resolve
    Documents(List<Source> sources) {
        sources.subList(0, sources.size() - 1)
                .forEach(each ->
                        byName.put(each.name(), add(resolve(ROOT, each.name()), each.text())));
        Resource last = add(ROOT, sources.getLast().text());
        this.main = subschema(last.root(), last, 0);
        this.mainUri = last.privateUri();
        while (!unlinked.isEmpty()) {
            link(unlinked.remove());
        }
        var heights = new HashMap<Subschema, Integer>();
        all.forEach(each -> inPlaceHeight(each, heights, 0));
    }

    Subschema main() {
        return main;
    }

    String mainUri() {
        return mainUri;
    }

    /// Returns the text of the document with a private URI, or null.
    @Nullable String text(String privateUri) {
        JsonNode document = rewritten.get(privateUri);
        return document == null ? null : document.toString();
    }

    /// Returns the number of JSON values in all documents.
    long valueCount() {
        return rewritten.values().stream().mapToLong(JsonTrees::valueCount).sum();
    }

    static JsonSchemaDraft draftOf(JsonNode document) {
        return requireNonNullElse(
                JsonSchemaDraft.ofMetaSchema(document.path("$schema").asText()),
                JsonSchemaDraft.V7);
    }

    private Resource add(URI location, String text) {
        JsonNode root = JsonTrees.parse(text, false);
        if (!root.isObject() && !root.isBoolean()) {
            throw new DecodingException("a JSON Schema must be an object or a boolean");
        }
        JsonSchemaDraft draft = draftOf(root);
        Resource resource = resource(root, location, draft);
        resources.putIfAbsent(location.toString(), resource);
        var _ = subschema(root, resource, 0);
        if (root instanceof ObjectNode object) {
            object.put("$schema", draft.version.getDialectId());
        }
        rewritten.put(resource.privateUri(), root);
        return resource;
    }

    private Resource resource(JsonNode root, URI outer, JsonSchemaDraft draft) {
        String id = root.path(draft.idKeyword()).asText("");
        var resource =
                new Resource(
                        resolve(outer, id),
                        PRIVATE + resourceCount++,
                        root,
                        draft,
                        new HashMap<>());
        resources.put(resource.base().toString(), resource);
        if (root instanceof ObjectNode object && !id.startsWith("#")) {
            object.put(draft.idKeyword(), resource.privateUri());
        }
        return resource;
    }

    /// Resolves a URI without its fragment. One that is not valid can still be compared.
    private static URI resolve(URI base, String reference) {
        String path = reference.split("#", 2)[0];
        // Removing `..` from a path takes quadratic time.
        requireShorter(path, 2 * SchemaFormat.NAME_CHARS_MAX);
        URI resolved;
        try {
            resolved = path.isEmpty() ? base : base.resolve(new URI(path));
        } catch (URISyntaxException _) {
            resolved = base.resolve(URLEncoder.encode(path, UTF_8));
        }
        requireShorter(resolved.toString(), SchemaFormat.NAME_CHARS_MAX);
        return resolved;
    }

    private static void requireShorter(String uri, int charsMax) {
        if (uri.length() > charsMax) {
            throw new DecodingException("it has a URI of more than " + charsMax + " characters");
        }
    }

    @SuppressWarnings("ReferenceEquality") // Equal schemas in different places are distinct.
    private Subschema subschema(JsonNode json, Resource outer, int depth) {
        if (!(json instanceof ObjectNode object)) {
            return json.asBoolean(true) ? Subschema.ANYTHING : Subschema.NOTHING;
        }
        if (schemas.get(json) instanceof Subschema known) {
            return known;
        }
        if (depth > SchemaFormat.DEPTH_MAX) {
            throw BoundedJson.tooDeep();
        }
        var schema = new Subschema(json, outer.draft());
        String id = json.path(outer.draft().idKeyword()).asText("");
        Resource resource =
                json == outer.root() || id.isEmpty() || id.startsWith("#")
                        ? outer
                        : resource(json, outer.base(), outer.draft());
        object.remove("$schema");
        schemas.put(json, schema);
        all.add(schema);
        Stream.of(
                        id.startsWith("#") ? id.substring(1) : "",
                        json.path("$anchor").asText(""),
                        json.path("$dynamicAnchor").asText(""))
                .forEach(anchor -> resource.anchors().put(anchor, schema));
        if (json.path("$ref").isTextual()) {
            unlinked.add(new Unlinked(schema, resource));
        }
        for (Map.Entry<String, JsonNode> keyword : json.properties()) {
            var children = new LinkedHashMap<String, Subschema>();
            membersOf(keyword.getKey(), keyword.getValue())
                    .forEach((name, member) ->
                            children.put(name, subschema(member, resource, depth + 1)));
            if (!children.isEmpty() && schema.has(keyword.getKey())) {
                schema.children.put(keyword.getKey(), children);
            }
        }
        return schema;
    }

    private static Map<String, JsonNode> membersOf(String keyword, JsonNode value) {
        var members = new LinkedHashMap<String, JsonNode>();
        if (WITH_NAMED.contains(keyword)) {
            value.propertyStream()
                    .filter(each -> !each.getValue().isArray())
                    .forEach(each -> members.put(each.getKey(), each.getValue()));
        } else if (WITH_SCHEMAS.contains(keyword) && value.isArray()) {
            value.forEach(each -> members.put(Integer.toString(members.size()), each));
        } else if (WITH_SCHEMAS.contains(keyword)) {
            members.put("", value);
        }
        return members;
    }

    private void link(Unlinked reference) {
        var json = (ObjectNode) reference.schema().json;
        String text = json.get("$ref").textValue();
        String[] parts = text.split("#", 2);
        String fragment = parts.length > 1 ? parts[1] : "";
        Resource resource =
                parts[0].isEmpty()
                        ? reference.resource()
                        : find(reference.resource().base(), parts[0]);
        if (resource == null && JsonSchemaDraft.ofMetaSchema(parts[0]) != null) {
            return;
        }
        Subschema target = resource == null ? null : within(resource, fragment);
        if (resource == null || target == null) {
            throw new DecodingException(
                    "the $ref '" + text + "' is neither in the schema nor in its references");
        }
        reference.schema().target = target;
        json.put("$ref", resource.privateUri() + (fragment.isEmpty() ? "" : "#" + fragment));
    }

    private @Nullable Resource find(URI base, String path) {
        Resource named = byName.get(path);
        return named != null ? named : resources.get(resolve(base, path).toString());
    }

    private @Nullable Subschema within(Resource resource, String fragment) {
        if (!fragment.isEmpty() && !fragment.startsWith("/")) {
            return resource.anchors().get(fragment);
        }
        try {
            JsonNode found =
                    resource.root().at(URLDecoder.decode(fragment.replace("+", "%2B"), UTF_8));
            return found.isObject() || found.isBoolean() ? subschema(found, resource, 0) : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /// Rejects a schema such as `{"$ref":"#"}`, which applies itself to the same value forever.
    private static int inPlaceHeight(Subschema schema, Map<Subschema, Integer> heights, int depth) {
        Integer height = heights.get(schema);
        if (depth + requireNonNullElse(height, 0) > SchemaFormat.DEPTH_MAX) {
            throw new DecodingException(
                    "it refers to itself without descending into a value, or has too long a chain of references");
        }
        if (height == null) {
            height = 0;
            for (Subschema each : schema.inPlace()) {
                height = Math.max(height, 1 + inPlaceHeight(each, heights, depth + 1));
            }
            heights.put(schema, height);
        }
        return height;
    }
}
