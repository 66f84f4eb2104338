package dev.odradek.compat.releases;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/// The bytes of one version of a [MessageSchema].
record MessageLayout(JsonNode schema, int version) {
    /// Whether each side reads what the other writes. Names do not matter, and neither do tagged
    /// fields that only one side has, because readers skip unknown tags.
    boolean matches(MessageLayout other) {
        return isFlexible() == other.isFlexible() && hasSameFields(schema, other, other.schema);
    }

    /// @param range as in `none`, `3`, `3-5` or `3+`
    boolean isIn(JsonNode range) {
        String text = range.asText("none");
        if (text.equals("none")) {
            return false;
        }
        String[] bounds = text.split("[-+]");
        return version >= Integer.parseInt(bounds[0])
                && (text.endsWith("+") || version <= Integer.parseInt(bounds[bounds.length - 1]));
    }

    boolean isFlexible() {
        return isIn(schema.path("flexibleVersions"));
    }

    private boolean hasSameFields(JsonNode struct, MessageLayout other, JsonNode otherStruct) {
        List<JsonNode> plain = fields(struct, false);
        List<JsonNode> otherPlain = other.fields(otherStruct, false);
        if (plain.size() != otherPlain.size()) {
            return false;
        }
        for (int i = 0; i < plain.size(); i++) {
            if (!hasSameType(plain.get(i), other, otherPlain.get(i))) {
                return false;
            }
        }
        for (JsonNode tagged : fields(struct, true)) {
            for (JsonNode otherTagged : other.fields(otherStruct, true)) {
                if (tagged.get("tag").asInt() == otherTagged.get("tag").asInt()
                        && !hasSameType(tagged, other, otherTagged)) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean hasSameType(JsonNode field, MessageLayout other, JsonNode otherField) {
        String type = field.path("type").asText();
        String otherType = otherField.path("type").asText();
        JsonNode struct = structOf(field);
        JsonNode otherStruct = other.structOf(otherField);
        if (!struct.has("fields") || !otherStruct.has("fields")) {
            return type.equals(otherType);
        }
        return type.startsWith("[]") == otherType.startsWith("[]")
                && hasSameFields(struct, other, otherStruct);
    }

    /// Returns the common struct that is the type of a field, or else the field itself.
    JsonNode structOf(JsonNode field) {
        String type = field.path("type").asText().replace("[]", "");
        return schema.path("commonStructs")
                .valueStream()
                .filter(struct -> struct.path("name").asText().equals(type))
                .findFirst()
                .orElse(field);
    }

    /// Returns the tagged fields of a struct in this version, or all its other fields.
    List<JsonNode> fields(JsonNode struct, boolean tagged) {
        return struct.path("fields")
                .valueStream()
                .filter(field -> field.has("tag") == tagged)
                .filter(field ->
                        isIn(field.path(field.has("versions") ? "versions" : "taggedVersions")))
                .toList();
    }
}
