package dev.odradek.broker.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.path.NodePath;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// Applies `enum`. The library's own set takes quadratic time for values with equal hash codes.
final class EnumKeyword extends BaseKeywordValidator {
    /// Errors are shortened to this length anyway.
    private static final int LISTED_CHARS_MAX = 400;

    private final Set<String> allowed;
    private final String listed;

    EnumKeyword(SchemaLocation location, JsonNode rule, Schema parent, SchemaContext context) {
        super(KeywordType.ENUM, rule, location, parent, context);
        this.allowed =
                rule.isArray() ? JsonTrees.identities(rule.valueStream().toList()) : Set.of();
        String all =
                rule.valueStream()
                        .limit(LISTED_CHARS_MAX)
                        .map(JsonNode::toString)
                        .collect(Collectors.joining(", ", "[", "]"));
        this.listed = all.substring(0, Math.min(all.length(), LISTED_CHARS_MAX));
    }

    @Override
    public void validate(
            ExecutionContext context, JsonNode value, JsonNode root, NodePath location) {
        ((Evaluation) context).steps().take(JsonCost.of(value));
        if (!allowed.contains(JsonTrees.identity(value))) {
            context.addError(
                    error().instanceNode(value)
                            .instanceLocation(location)
                            .locale(Locale.ENGLISH)
                            .arguments(listed)
                            .build());
        }
    }
}
