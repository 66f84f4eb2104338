package dev.odradek.broker.registry.state;

import dev.odradek.broker.format.SchemaType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// All that an ID names.
///
/// @param type a [dev.odradek.broker.format.SchemaType], unless another registry has stored one of
///   its plug-ins
/// @param metadata empty if there is none
/// @param ruleSet likewise
public record Schema(
        String type,
        String text,
        List<Reference> references,
        Map<String, Object> metadata,
        Map<String, Object> ruleSet) {
    private static final String DEFAULT_TYPE = SchemaType.AVRO.name();

    /// Reads the fields that requests and records have in common.
    ///
    /// @throws IllegalArgumentException if one is missing or has the wrong type
    public static Schema read(Fields fields) {
        String type = fields.textOrNull("schemaType");
        List<Reference> references =
                fields.objects("references").stream()
                        .map(each ->
                                new Reference(
                                        each.text("name"),
                                        each.text("subject"),
                                        each.integer("version")))
                        .toList();
        return new Schema(
                type == null || type.isEmpty() ? DEFAULT_TYPE : type,
                fields.text("schema"),
                references,
                fields.object("metadata"),
                canonicalRules(fields.object("ruleSet")));
    }

    /// Clients differ in the members that they omit from a rule, which do not change its GUID.
    public static Map<String, Object> canonicalRules(Map<String, Object> ruleSet) {
        if (ruleSet.isEmpty()) {
            return ruleSet;
        }
        var result = new TreeMap<>(ruleSet);
        result.replaceAll((_, value) ->
                value instanceof List<?> rules
                        ? rules.stream().map(Schema::canonicalRule).toList()
                        : value);
        return result;
    }

    private static Object canonicalRule(Object rule) {
        if (!(rule instanceof Map)) {
            return rule;
        }
        var members = new TreeMap<>(new Fields(Map.of("rule", rule)).object("rule"));
        members.remove("disabled", false);
        Guids.RULE_DEFAULTS.forEach(members::putIfAbsent);
        return members;
    }

    /// Adds the fields that responses and records have in common.
    public void writeTo(Map<String, Object> fields) {
        if (!type.equals(DEFAULT_TYPE)) {
            fields.put("schemaType", type);
        }
        if (!references.isEmpty()) {
            fields.put("references", references.stream().map(Schema::fieldsOf).toList());
        }
        if (!metadata.isEmpty()) {
            fields.put("metadata", metadata);
        }
        if (!ruleSet.isEmpty()) {
            fields.put("ruleSet", ruleSet);
        }
        fields.put("schema", text);
    }

    private static Map<String, Object> fieldsOf(Reference reference) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("name", reference.name());
        fields.put("subject", reference.subject());
        fields.put("version", reference.version());
        return fields;
    }

    public Schema withText(String other) {
        return new Schema(type, other, references, metadata, ruleSet);
    }

    public Schema withReferences(List<Reference> others) {
        return new Schema(type, text, others, metadata, ruleSet);
    }
}
