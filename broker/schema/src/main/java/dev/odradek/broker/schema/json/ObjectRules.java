package dev.odradek.broker.schema.json;

import static dev.odradek.broker.format.CompatibilityPolicy.LENIENT;
import static dev.odradek.broker.format.CompatibilityPolicy.PROVEN;
import static dev.odradek.broker.schema.json.Problem.first;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.broker.format.CompatibilityPolicy;
import dev.odradek.broker.format.Steps;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares the keywords of a reader that restrict properties with the objects of a writer.
final class ObjectRules {
    private final JsonCompatibility comparison;
    private final CompatibilityPolicy policy;
    private final Steps steps;

    ObjectRules(JsonCompatibility comparison, CompatibilityPolicy policy, Steps steps) {
        this.comparison = comparison;
        this.policy = policy;
        this.steps = steps;
    }

    @Nullable Problem problem(Subschema reader, ValueSet writer) {
        // The writer's declarations are only known once its alternatives are chosen.
        CompatibilityPolicy applied = writer.undivided().isEmpty() ? policy : PROVEN;
        return Problem.<Supplier<@Nullable Problem>>first(
                List.of(
                        () -> acceptsOmissions(reader, writer),
                        () ->
                                first(
                                        comparedNames(reader, writer, applied),
                                        name ->
                                                Problem.within(
                                                        name,
                                                        acceptsProperty(reader, name, writer))),
                        () -> acceptsPatterns(reader, writer, applied),
                        () ->
                                Problem.within(
                                        "(additionalProperties)",
                                        acceptsOthers(reader, writer, applied)),
                        () ->
                                policy == PROVEN && reader.has("propertyNames")
                                        ? Problem.within(
                                                "(propertyNames)",
                                                comparison.accepts(
                                                        reader.orAnything("propertyNames"),
                                                        namesOf(writer)))
                                        : null,
                        () -> acceptsDependencies(reader, writer)),
                Supplier::get);
    }

    private @Nullable Problem acceptsOmissions(Subschema reader, ValueSet writer) {
        Set<String> required = writer.required(steps);
        for (JsonNode each : reader.get("required")) {
            steps.take();
            String name = each.asText();
            if (!required.contains(name)
                    && (policy == PROVEN || !hasDefault(reader.named("properties").get(name)))) {
                return Problem.within(
                        name,
                        new Problem("the reader requires a property that the writer may omit"));
            }
        }
        return null;
    }

    private static boolean hasDefault(@Nullable Subschema property) {
        return property != null && (property.json.has("default") || hasDefault(property.target));
    }

    private Set<String> comparedNames(
            Subschema reader, ValueSet writer, CompatibilityPolicy applied) {
        var names = new LinkedHashSet<>(reader.named("properties").keySet());
        Set<String> written =
                writer.propertyNames().collect(Collectors.toCollection(LinkedHashSet::new));
        steps.take(Math.max(names.size(), written.size()));
        if (applied == LENIENT) {
            names.retainAll(written);
        } else {
            names.addAll(written);
        }
        return names;
    }

    private @Nullable Problem acceptsPatterns(
            Subschema reader, ValueSet writer, CompatibilityPolicy applied) {
        return first(
                reader.named("patternProperties").entrySet(),
                each -> {
                    String pattern = each.getKey();
                    steps.take(1L + writer.all().size());
                    boolean isCompared =
                            applied == PROVEN
                                    || writer.keyword("patternProperties")
                                            .anyMatch(patterns -> patterns.has(pattern));
                    return isCompared
                            ? Problem.within(
                                    pattern,
                                    comparison.accepts(
                                            each.getValue(),
                                            writer.propertiesMatching(pattern, steps)))
                            : null;
                });
    }

    /// Even the lenient policy compares the values of two maps.
    private @Nullable Problem acceptsOthers(
            Subschema reader, ValueSet writer, CompatibilityPolicy applied) {
        Subschema schema = reader.otherProperties();
        ValueSet values = writer.otherProperties(reader.named("patternProperties").keySet(), steps);
        boolean isIgnored =
                applied == LENIENT
                        && (schema.equals(Subschema.NOTHING)
                                || values.all().stream()
                                        .allMatch(each -> each.keywords().isEmpty()));
        return isIgnored ? null : comparison.accepts(schema, values);
    }

    private @Nullable Problem acceptsProperty(Subschema reader, String name, ValueSet writer) {
        var schemas =
                new ArrayList<>(Stream.ofNullable(reader.named("properties").get(name)).toList());
        boolean isCovered = !schemas.isEmpty();
        for (Map.Entry<String, Subschema> each : reader.named("patternProperties").entrySet()) {
            steps.take();
            Patterns.Result match = Patterns.find(each.getKey(), name, steps);
            isCovered |= match.orElse(false);
            if (match.orElse(true)) {
                schemas.add(each.getValue());
            }
        }
        if (!isCovered) {
            schemas.add(reader.otherProperties());
        }
        ValueSet values = writer.property(name, steps);
        Problem problem = first(schemas, each -> comparison.accepts(each, values));
        boolean isUndeclared =
                problem != null && values.all().stream().allMatch(Subschema.ANYTHING::equals);
        return isUndeclared
                ? new Problem(
                        "the reader restricts a property that the writer's open object allows with any value. Objects with \"additionalProperties\":false can gain properties, and so can all objects with compatibilityPolicy=LENIENT")
                : problem;
    }

    private ValueSet namesOf(ValueSet objects) {
        return new ValueSet(List.of(), List.of(), List.of(), Set.of(Kind.STRING), null)
                .and(
                        objects.all().stream()
                                .map(each -> each.orAnything("propertyNames"))
                                .toList(),
                        steps);
    }

    private @Nullable Problem acceptsDependencies(Subschema reader, ValueSet writer) {
        return first(
                List.of("dependencies", "dependentRequired", "dependentSchemas"),
                keyword ->
                        first(
                                reader.get(keyword).properties(),
                                each -> acceptsDependency(reader, keyword, each.getKey(), writer)));
    }

    private @Nullable Problem acceptsDependency(
            Subschema reader, String keyword, String name, ValueSet writer) {
        if (writer.property(name, steps).isEmpty()) {
            return null;
        }
        Subschema schema = reader.named(keyword).get(name);
        if (schema != null) {
            return comparison.accepts(
                    schema,
                    writer.and(
                            writer.all().stream()
                                    .flatMap(each ->
                                            Stream.of("dependencies", "dependentSchemas")
                                                    .map(each::named))
                                    .map(each -> each.getOrDefault(name, Subschema.ANYTHING))
                                    .toList(),
                            steps));
        }
        Set<String> present = writer.required(steps);
        Stream.concat(writer.keyword("dependencies"), writer.keyword("dependentRequired"))
                .map(each -> each.path(name))
                .filter(JsonNode::isArray)
                .flatMap(JsonNode::valueStream)
                .forEach(each -> {
                    steps.take();
                    present.add(each.asText());
                });
        steps.take(JsonCost.of(reader.get(keyword).path(name)));
        return first(
                reader.get(keyword).path(name),
                each ->
                        present.contains(each.asText())
                                ? null
                                : Problem.within(
                                        each.asText(),
                                        new Problem(
                                                "the reader requires it together with '"
                                                        + name
                                                        + "', but the writer does not")));
    }
}
