package dev.odradek.broker.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.path.NodePath;
import java.util.HashSet;
import java.util.Locale;

/// Applies `uniqueItems`. The library's own set takes quadratic time for items with equal hash
/// codes, and it also restricts the values of an object.
final class UniqueItemsKeyword extends BaseKeywordValidator {
    /// Each item is copied and printed.
    private static final int PASSES = 4;

    UniqueItemsKeyword(
            SchemaLocation location, JsonNode rule, Schema parent, SchemaContext context) {
        super(KeywordType.UNIQUE_ITEMS, rule, location, parent, context);
    }

    @Override
    public void validate(
            ExecutionContext context, JsonNode value, JsonNode root, NodePath location) {
        if (!schemaNode.booleanValue() || !value.isArray()) {
            return;
        }
        ((Evaluation) context).steps().take(PASSES * JsonCost.of(value));
        var seen = new HashSet<String>();
        if (!value.valueStream().allMatch(each -> seen.add(textOf(each)))) {
            context.addError(
                    error().instanceNode(value)
                            .instanceLocation(location)
                            .locale(Locale.ENGLISH)
                            .build());
        }
    }

    /// A fraction differs from an integer, even if they are equal.
    private static String textOf(JsonNode item) {
        if (item.isTextual()) {
            return '"' + item.textValue();
        }
        return item.isIntegralNumber() ? item.asText() : JsonTrees.sorted(item).toString();
    }
}
