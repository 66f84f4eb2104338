package dev.odradek.broker.schema.json;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A schema within a document, compared by identity. It does not change once [Documents] has linked
/// it.
final class Subschema {
    static final Subschema ANYTHING = new Subschema(BooleanNode.TRUE, JsonSchemaDraft.V7);
    static final Subschema NOTHING = new Subschema(BooleanNode.FALSE, JsonSchemaDraft.V7);

    private static final int NAME_CHARS_MAX = 4096;

    private static final List<String> IN_PLACE =
            List.of(
                    "allOf",
                    "anyOf",
                    "oneOf",
                    "not",
                    "if",
                    "then",
                    "else",
                    "dependencies",
                    "dependentSchemas");

    final JsonNode json;
    final JsonSchemaDraft draft;
    private final List<String> keywords;

    /// The `$ref` as it was written, or else the title, or "". Comparisons use it often, so it is
    /// shortened.
    final String name;

    /// The kinds that `type` allows.
    final Set<Kind> kinds;

    /// The schemas within each keyword that applies, by name or index; "" for a single one.
    final Map<String, Map<String, Subschema>> children = new HashMap<>();

    /// The schema that `$ref` names, unless that is a meta-schema.
    @Nullable Subschema target;

    Subschema(JsonNode json, JsonSchemaDraft draft) {
        this.json = json;
        this.draft = draft;
        this.keywords = json.propertyStream().map(Map.Entry::getKey).filter(this::has).toList();
        String label = json.path(json.has("$ref") ? "$ref" : "title").asText("");
        this.name = label.substring(0, Math.min(label.length(), NAME_CHARS_MAX));
        this.kinds = Kind.allowedBy(this);
    }

    /// Follows the references that add no restriction.
    Subschema resolved() {
        return target != null && keywords.size() == 1 ? target.resolved() : this;
    }

    /// Whether a keyword is present and restricts values.
    boolean has(String keyword) {
        return json.has(keyword)
                && draft.asserts(keyword)
                && (keyword.equals("$ref")
                        || draft.extendsReferences()
                        || !json.path("$ref").isTextual());
    }

    /// Returns the value of a keyword that [applies][#has], or else a missing node.
    JsonNode get(String keyword) {
        return has(keyword) ? json.get(keyword) : MissingNode.getInstance();
    }

    List<String> keywords() {
        return keywords;
    }

    /// Returns the schemas within a keyword such as `properties`.
    Map<String, Subschema> named(String keyword) {
        return children.getOrDefault(keyword, Map.of());
    }

    /// Returns the schemas within a keyword such as `anyOf`.
    List<Subschema> list(String keyword) {
        return get(keyword).isArray() ? List.copyOf(named(keyword).values()) : List.of();
    }

    /// Returns the schema of a keyword such as `not`, or null.
    @Nullable Subschema single(String keyword) {
        return get(keyword).isArray() ? null : named(keyword).get("");
    }

    /// Like [#single], for a keyword that allows anything when it is absent.
    Subschema orAnything(String keyword) {
        return requireNonNullElse(single(keyword), ANYTHING);
    }

    /// Returns the schemas that apply to the same value as this one.
    List<Subschema> inPlace() {
        return Stream.concat(
                        Stream.ofNullable(target),
                        IN_PLACE.stream().flatMap(each -> named(each).values().stream()))
                .toList();
    }

    /// Returns the number of items at the start of an array that have a schema of their own.
    int leadingItemCount() {
        return get(leadingItems()).isArray() ? get(leadingItems()).size() : 0;
    }

    private String leadingItems() {
        return draft == JsonSchemaDraft.V2020 ? "prefixItems" : "items";
    }

    Subschema item(int index) {
        if (index < leadingItemCount()) {
            return requireNonNull(named(leadingItems()).get(Integer.toString(index)));
        }
        String keyword =
                draft != JsonSchemaDraft.V2020 && get("items").isArray()
                        ? "additionalItems"
                        : "items";
        return orAnything(
                has(keyword) || !evaluatesAlone() || has("contains")
                        ? keyword
                        : "unevaluatedItems");
    }

    /// Returns the schema of the properties that no name and no pattern covers.
    Subschema otherProperties() {
        return orAnything(
                has("additionalProperties") || !evaluatesAlone()
                        ? "additionalProperties"
                        : "unevaluatedProperties");
    }

    /// Whether the `unevaluated` keywords depend only on this schema's own keywords.
    boolean evaluatesAlone() {
        return Collections.disjoint(children.keySet(), IN_PLACE) && !has("$ref") && !isDynamic();
    }

    boolean isDynamic() {
        return has("$dynamicRef") || has("$recursiveRef");
    }
}
