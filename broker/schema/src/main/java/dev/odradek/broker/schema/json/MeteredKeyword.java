package dev.odradek.broker.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.Specification;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.NonValidationKeyword;
import com.networknt.schema.path.NodePath;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Charges the current [Evaluation] for loading and applying a keyword of the library. A schema can
/// apply a keyword exponentially often, so each application costs as much as the parts of the
/// schema and of the value that it may read.
record MeteredKeyword(Keyword keyword) implements Keyword {
    /// A loaded part of a schema takes about as much memory as a string of this length.
    private static final int CHARS_PER_PART = 256;

    private static final int ERROR_BYTES = 200;

    /// Returns the library's dialect with all keywords metered, except `format`, which does
    /// nothing.
    static Dialect dialectOf(JsonSchemaDraft draft) {
        Dialect standard = Specification.getDialect(draft.version);
        Dialect.Builder metered = Dialect.builder(standard);
        standard.getKeywords().values().stream()
                .filter(each -> !each.getValue().equals("format"))
                .forEach(each -> metered.keyword(new MeteredKeyword(each)));
        // The default factory would keep the name of each unknown keyword forever.
        return metered.unknownKeywordFactory(
                        (_, _) -> {
                            Evaluation.current().onLoad(1);
                            return null;
                        })
                .build();
    }

    @Override
    public String getValue() {
        return keyword.getValue();
    }

    /// Returns null for a keyword that restricts nothing.
    @Override
    public @Nullable KeywordValidator newValidator(
            SchemaLocation location, JsonNode rule, Schema parent, SchemaContext context)
            throws Exception {
        Evaluation.current().onLoad(partsOf(location, rule));
        KeywordValidator validator =
                switch (getValue()) {
                    case "enum" -> EnumKeyword.ofEnum(location, rule, parent, context);
                    case "const" -> EnumKeyword.ofConst(location, rule, parent, context);
                    case "uniqueItems" -> new UniqueItemsKeyword(location, rule, parent, context);
                    // For any other type, the library only checks the spelling of its name, with
                    // an expression that takes exponential time.
                    case "contentMediaType" ->
                            rule.asText().equals("application/json")
                                    ? keyword.newValidator(location, rule, parent, context)
                                    : null;
                    default -> keyword.newValidator(location, rule, parent, context);
                };
        // Loading these has registered the schemas within them.
        boolean isPassive =
                keyword instanceof AnnotationKeyword || keyword instanceof NonValidationKeyword;
        return validator == null || isPassive
                ? null
                : new Metered(validator, stepsOf(rule), heldBytesOf(rule));
    }

    private long partsOf(SchemaLocation location, JsonNode rule) {
        return switch (getValue()) {
            // Each is stored under its whole location.
            case "definitions", "$defs" ->
                    (1L + rule.size()) * (1 + location.toString().length() / CHARS_PER_PART);
            case "const", "enum", "dependentRequired" -> JsonTrees.valueCount(rule);
            default -> 1L + rule.size();
        };
    }

    private long stepsOf(JsonNode rule) {
        return switch (getValue()) {
            case "const", "enum", "$ref", "anyOf", "oneOf" -> 0;
            case "required", "dependentRequired" -> JsonCost.of(rule) - 1;
            case "dependencies" ->
                    rule.valueStream().filter(JsonNode::isArray).mapToLong(JsonCost::of).sum();
            default ->
                    JsonCost.ofTopLevel(rule)
                            + rule.propertyStream()
                                    .map(Map.Entry::getKey)
                                    .mapToLong(JsonCost::ofText)
                                    .sum();
        };
    }

    /// A union keeps the errors of its alternatives until it has tried all of them.
    private long heldBytesOf(JsonNode rule) {
        return getValue().equals("anyOf") || getValue().equals("oneOf")
                ? (long) ERROR_BYTES * rule.size()
                : 0;
    }

    private record Metered(KeywordValidator validator, long ruleSteps, long heldBytes)
            implements KeywordValidator {
        @Override
        public String getKeyword() {
            return validator.getKeyword();
        }

        @Override
        public SchemaLocation getSchemaLocation() {
            return validator.getSchemaLocation();
        }

        @Override
        public void validate(
                ExecutionContext context, JsonNode value, JsonNode root, NodePath location) {
            var evaluation = (Evaluation) context;
            evaluation.steps().take(ruleSteps + stepsOf(value, evaluation));
            int errors = evaluation.getErrors().size();
            evaluation.hold(heldBytes);
            validator.validate(evaluation, value, root, location);
            evaluation.hold(-heldBytes);
            // A schema that fails looks for its annotations, to discard them.
            if (evaluation.getErrors().size() > errors || getKeyword().startsWith("unevaluated")) {
                evaluation.onAnnotationScan(location);
            }
            evaluation.dropSurplusErrors();
        }

        private long stepsOf(JsonNode value, Evaluation evaluation) {
            // Under `unevaluated*`, most keywords search the enclosing schemas for it.
            long searchSteps =
                    evaluation.isUnevaluatedPropertiesPresent()
                                    || evaluation.isUnevaluatedItemsPresent()
                            ? evaluation.pathSteps()
                            : 0;
            return switch (getKeyword()) {
                case "$ref", "allOf", "not", "if", "required" -> 0;
                case "$dynamicRef", "$recursiveRef" -> evaluation.getEvaluationSchema().size();
                case "anyOf", "oneOf", "properties" -> searchSteps;
                case "type" -> value.isNumber() ? JsonCost.ofTopLevel(value) : 0;
                default -> searchSteps + JsonCost.ofTopLevel(value);
            };
        }
    }
}
