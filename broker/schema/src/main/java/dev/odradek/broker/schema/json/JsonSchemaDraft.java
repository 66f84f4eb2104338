package dev.odradek.broker.schema.json;

import com.networknt.schema.SpecificationVersion;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A version of JSON Schema. A keyword has no effect in a draft that lacks it.
enum JsonSchemaDraft {
    V4(SpecificationVersion.DRAFT_4, "draft-04"),
    V6(SpecificationVersion.DRAFT_6, "draft-06"),
    V7(SpecificationVersion.DRAFT_7, "draft-07"),
    V2019(SpecificationVersion.DRAFT_2019_09, "draft/2019-09"),
    V2020(SpecificationVersion.DRAFT_2020_12, "draft/2020-12");

    private static final Pattern META_SCHEMA =
            Pattern.compile(
                    "https?://json-schema\\.org/(draft-0[467]|draft/2019-09|draft/2020-12)/(schema|meta/[a-z-]+)#?");

    final SpecificationVersion version;
    private final String path;

    JsonSchemaDraft(SpecificationVersion version, String path) {
        this.version = version;
        this.path = path;
    }

    /// Returns the draft of a meta-schema's URI, or null for any other.
    static @Nullable JsonSchemaDraft ofMetaSchema(String uri) {
        Matcher matcher = META_SCHEMA.matcher(uri);
        return matcher.matches()
                ? Stream.of(values())
                        .filter(each -> each.path.equals(matcher.group(1)))
                        .findFirst()
                        .orElseThrow()
                : null;
    }

    String idKeyword() {
        return this == V4 ? "id" : "$id";
    }

    /// Whether the keywords beside `$ref` apply.
    boolean extendsReferences() {
        return isAtLeast(V2019);
    }

    /// Whether a keyword restricts values in this draft.
    boolean asserts(String keyword) {
        return switch (keyword) {
            case "$ref",
                    "type",
                    "enum",
                    "multipleOf",
                    "minimum",
                    "maximum",
                    "exclusiveMinimum",
                    "exclusiveMaximum",
                    "minLength",
                    "maxLength",
                    "pattern",
                    "items",
                    "minItems",
                    "maxItems",
                    "uniqueItems",
                    "properties",
                    "patternProperties",
                    "additionalProperties",
                    "required",
                    "minProperties",
                    "maxProperties",
                    "allOf",
                    "anyOf",
                    "oneOf",
                    "not" ->
                    true;
            case "const", "contains", "propertyNames" -> isAtLeast(V6);
            case "if", "then", "else" -> isAtLeast(V7);
            case "dependencies" -> !isAtLeast(V2019);
            case "additionalItems" -> !isAtLeast(V2020);
            case "dependentRequired",
                    "dependentSchemas",
                    "minContains",
                    "maxContains",
                    "unevaluatedItems",
                    "unevaluatedProperties" ->
                    isAtLeast(V2019);
            case "$recursiveRef" -> this == V2019;
            case "prefixItems", "$dynamicRef" -> isAtLeast(V2020);
            default -> false;
        };
    }

    private boolean isAtLeast(JsonSchemaDraft other) {
        return compareTo(other) >= 0;
    }
}
