package dev.odradek.broker.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.path.NodePath;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// Applies `enum` or `const`. The library takes quadratic time for values with equal hash codes,
/// and compares nested numbers by their representation.
final class EnumKeyword extends BaseKeywordValidator {
    /// Errors are shortened to this length anyway.
    private static final int LISTED_CHARS_MAX = 400;

    private final Set<String> allowed;
    private final boolean allowsContainers;
    private final String listed;

    /// @param text the allowed values as an error lists them
    private EnumKeyword(
            KeywordType type,
            List<JsonNode> values,
            String text,
            SchemaLocation location,
            JsonNode rule,
            Schema parent,
            SchemaContext context) {
        super(type, rule, location, parent, context);
        this.allowed = JsonTrees.identities(values);
        this.allowsContainers = values.stream().anyMatch(JsonNode::isContainerNode);
        this.listed = text.substring(0, Math.min(text.length(), LISTED_CHARS_MAX));
    }

    static EnumKeyword ofEnum(
            SchemaLocation location, JsonNode rule, Schema parent, SchemaContext context) {
        List<JsonNode> values = rule.isArray() ? rule.valueStream().toList() : List.of();
        String text =
                rule.valueStream()
                        .limit(LISTED_CHARS_MAX)
                        .map(JsonNode::toString)
                        .collect(Collectors.joining(", ", "[", "]"));
        return new EnumKeyword(KeywordType.ENUM, values, text, location, rule, parent, context);
    }

    static EnumKeyword ofConst(
            SchemaLocation location, JsonNode rule, Schema parent, SchemaContext context) {
        String text = rule.isValueNode() ? rule.asText() : rule.toString();
        return new EnumKeyword(
                KeywordType.CONST, List.of(rule), text, location, rule, parent, context);
    }

    private boolean isAllowed(JsonNode value, Evaluation evaluation) {
        if (value.isContainerNode() && !allowsContainers) {
            return false;
        }
        evaluation.steps().take(JsonCost.of(value));
        return allowed.contains(JsonTrees.identity(value));
    }

    @Override
    public void validate(
            ExecutionContext context, JsonNode value, JsonNode root, NodePath location) {
        if (!isAllowed(value, (Evaluation) context)) {
            context.addError(
                    error().instanceNode(value)
                            .instanceLocation(location)
                            .locale(Locale.ENGLISH)
                            .arguments(listed)
                            .build());
        }
    }
}
