package dev.odradek.broker.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import dev.odradek.broker.format.Steps;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.DoublePredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares the keywords of a reader that contain no schemas with the values of a writer.
final class ScalarRules {
    private static final int VALUES_PER_STEP = 64;

    /// A limit on a number or a size, as an upper one: lower limits are negated.
    private record Limit(BigDecimal value, boolean isExclusive) {
        boolean implies(Limit other) {
            int order = value.compareTo(other.value);
            return order < 0 || (order == 0 && (isExclusive || !other.isExclusive));
        }
    }

    private ScalarRules() {}

    /// Returns a value that the writer may write and the reader rejects, in words, or null.
    static @Nullable String problem(Subschema reader, ValueSet writer, Steps steps) {
        Set<Kind> allowed = reader.kinds;
        for (Kind kind : writer.kinds()) {
            if (!allowed.contains(kind)) {
                return allowed.isEmpty()
                        ? "it may be written, but the reader does not allow it"
                        : "it may be written as " + kind + ", which the reader does not allow";
            }
        }
        for (String keyword : reader.keywords()) {
            if (!isImplied(keyword, reader, writer, steps)) {
                return "the writer allows values that the reader's '" + keyword + "' rejects";
            }
        }
        return null;
    }

    private static boolean isImplied(
            String keyword, Subschema reader, ValueSet writer, Steps steps) {
        JsonNode rule = reader.get(keyword);
        steps.take(rule.isValueNode() ? JsonCost.ofTopLevel(rule) : 0);
        return switch (keyword) {
            case "const" -> isListed(List.of(rule), writer, steps);
            case "enum" -> isListed(rule.valueStream().toList(), writer, steps);
            case "maximum", "exclusiveMaximum" ->
                    isWithin(reader, writer, "maximum", "exclusiveMaximum", 1);
            case "minimum", "exclusiveMinimum" ->
                    isWithin(reader, writer, "minimum", "exclusiveMinimum", -1);
            case "multipleOf" ->
                    holds(
                            writer,
                            JsonNode::isNumber,
                            value -> divides(rule, value, steps),
                            () ->
                                    !hasNumbers(writer)
                                            || writer.keyword(keyword)
                                                    .anyMatch(each -> divides(rule, each, steps))
                                            || (!writer.kinds().contains(Kind.FRACTION)
                                                    && divides(rule, IntNode.valueOf(1), steps)));
            case "pattern" ->
                    !writer.kinds().contains(Kind.STRING)
                            || writer.keyword(keyword).anyMatch(rule::equals)
                            || holds(
                                    writer,
                                    JsonNode::isTextual,
                                    value ->
                                            Patterns.find(rule.asText(), value.asText(), steps)
                                                    .orElse(false),
                                    () -> false);
            case "minLength", "maxLength" -> isSizeWithin(keyword, rule, writer, Kind.STRING);
            case "minItems", "maxItems" -> isSizeWithin(keyword, rule, writer, Kind.ARRAY);
            case "minProperties", "maxProperties" ->
                    isSizeWithin(keyword, rule, writer, Kind.OBJECT);
            case "uniqueItems" ->
                    !rule.asBoolean()
                            || !writer.kinds().contains(Kind.ARRAY)
                            || writer.keyword(keyword).anyMatch(JsonNode::asBoolean);
            default -> true;
        };
    }

    /// Tests the listed values to which a keyword applies, unless `bySchema` already holds.
    private static boolean holds(
            ValueSet writer,
            Predicate<JsonNode> applies,
            Predicate<JsonNode> byValue,
            BooleanSupplier bySchema) {
        List<JsonNode> values = writer.values();
        return bySchema.getAsBoolean()
                || (values != null && values.stream().filter(applies).allMatch(byValue));
    }

    private static boolean isListed(List<JsonNode> allowed, ValueSet writer, Steps steps) {
        List<JsonNode> values = writer.values();
        if (values == null) {
            steps.take(allowed.size() / VALUES_PER_STEP);
            return writer.kinds().equals(Set.of(Kind.NULL))
                    && allowed.stream().anyMatch(JsonNode::isNull);
        }
        steps.take(JsonCost.of(allowed) + JsonCost.of(values));
        return JsonTrees.identities(allowed).containsAll(JsonTrees.identities(values));
    }

    private static boolean hasNumbers(ValueSet writer) {
        return writer.kinds().contains(Kind.INTEGER) || writer.kinds().contains(Kind.FRACTION);
    }

    private static boolean divides(JsonNode divisor, JsonNode number, Steps steps) {
        steps.take(JsonCost.ofTopLevel(divisor) + JsonCost.ofTopLevel(number));
        return divisor.decimalValue().signum() != 0
                && number.decimalValue().remainder(divisor.decimalValue()).signum() == 0;
    }

    private static boolean isWithin(
            Subschema reader, ValueSet writer, String inclusive, String exclusive, int sign) {
        return !hasNumbers(writer)
                || limits(reader, inclusive, exclusive, sign)
                        .allMatch(limit ->
                                holds(
                                        writer,
                                        JsonNode::isNumber,
                                        value ->
                                                new Limit(signed(value, sign), false)
                                                        .implies(limit),
                                        () ->
                                                writer.all().stream()
                                                        .flatMap(each ->
                                                                limits(
                                                                        each, inclusive, exclusive,
                                                                        sign))
                                                        .anyMatch(each -> each.implies(limit))));
    }

    /// In draft 4, the exclusive keyword is a flag on the inclusive one.
    private static Stream<Limit> limits(
            Subschema schema, String inclusive, String exclusive, int sign) {
        return Stream.of(inclusive, exclusive)
                .filter(each -> schema.get(each).isNumber())
                .map(each ->
                        new Limit(
                                signed(schema.get(each), sign),
                                each.equals(exclusive) || schema.get(exclusive).booleanValue()));
    }

    private static BigDecimal signed(JsonNode number, int sign) {
        return sign < 0 ? number.decimalValue().negate() : number.decimalValue();
    }

    private static boolean isSizeWithin(String keyword, JsonNode rule, ValueSet writer, Kind kind) {
        boolean isMin = keyword.startsWith("min");
        DoublePredicate fits =
                size -> isMin ? size >= rule.doubleValue() : size <= rule.doubleValue();
        return holds(
                writer,
                value -> Kind.of(value) == kind,
                value ->
                        fits.test(
                                kind == Kind.STRING
                                        ? value.asText().codePoints().count()
                                        : value.size()),
                () ->
                        !writer.kinds().contains(kind)
                                || (isMin && fits.test(0))
                                || writer.keyword(keyword)
                                        .anyMatch(each -> fits.test(each.doubleValue())));
    }
}
