package dev.odradek.broker.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.broker.format.Steps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The values that a writer may put in one place. Every query overestimates them, so whatever holds
/// for the answers holds for the values.
///
/// @param all the schemas that each value satisfies, including the targets of `$ref` and `allOf`
/// @param none the schemas within `not`
/// @param split the choices that [#cases] has already made
/// @param values null unless they can be listed
record ValueSet(
        List<Subschema> all,
        List<Subschema> none,
        List<Choice> split,
        Set<Kind> kinds,
        @Nullable List<JsonNode> values) {
    static final ValueSet ANYTHING =
            new ValueSet(List.of(), List.of(), List.of(), EnumSet.allOf(Kind.class), null);

    /// One alternative of a union.
    record Choice(Union union, int index) {
        Subschema chosen() {
            return union.get(index);
        }

        Stream<Subschema> excluded() {
            return IntStream.range(0, union.isExclusive() ? union.size() : 0)
                    .filter(each -> each != index)
                    .mapToObj(union::get);
        }
    }

    static ValueSet of(Subschema schema, Steps steps) {
        return ANYTHING.and(List.of(schema), steps);
    }

    /// Returns the values that also satisfy the schemas.
    ValueSet and(List<Subschema> schemas, Steps steps) {
        var conjuncts = new LinkedHashSet<>(all);
        var excluded = new ArrayList<>(none);
        var remaining = EnumSet.noneOf(Kind.class);
        remaining.addAll(kinds);
        List<JsonNode> listed = values;
        steps.take((long) all.size() + none.size());
        for (var pending = new ArrayDeque<>(schemas); !pending.isEmpty(); steps.take()) {
            Subschema schema = pending.remove().resolved();
            if (conjuncts.add(schema)) {
                remaining.retainAll(schema.kinds);
                listed = listed == null ? valuesOf(schema) : listed;
                if (schema.single("not") instanceof Subschema negated) {
                    excluded.add(negated);
                }
                if (schema.target != null) {
                    pending.add(schema.target);
                }
                pending.addAll(schema.list("allOf"));
            }
        }
        if (listed != null) {
            steps.take(JsonCost.of(listed));
            listed = listed.stream().filter(each -> remaining.contains(Kind.of(each))).toList();
            remaining.retainAll(listed.stream().map(Kind::of).collect(Collectors.toSet()));
        }
        return new ValueSet(List.copyOf(conjuncts), excluded, split, remaining, listed);
    }

    /// Returns the values of `const` or `enum`, or null.
    static @Nullable List<JsonNode> valuesOf(Subschema schema) {
        if (schema.has("const")) {
            return List.of(schema.get("const"));
        }
        return schema.has("enum") ? schema.get("enum").valueStream().toList() : null;
    }

    /// Returns the steps for reading the listed values.
    long valueSteps() {
        return values == null ? 0 : JsonCost.of(values);
    }

    boolean isEmpty() {
        return kinds.isEmpty();
    }

    /// Returns the schemas that no value satisfies.
    Stream<Subschema> excluded() {
        return Stream.concat(none.stream(), split.stream().flatMap(Choice::excluded));
    }

    /// Assumes that a schema with `properties` or `items`, but no `type`, describes objects or
    /// arrays.
    ValueSet withImpliedType() {
        if (!kinds.equals(ANYTHING.kinds)
                || keyword("type").findAny().isPresent()
                || !undivided().isEmpty()) {
            return this;
        }
        var implied = EnumSet.noneOf(Kind.class);
        keyword("properties").forEach(_ -> implied.add(Kind.OBJECT));
        keyword("items").forEach(_ -> implied.add(Kind.ARRAY));
        return implied.isEmpty() ? this : new ValueSet(all, none, split, implied, values);
    }

    /// Returns the unions in which no alternative has been chosen.
    List<Union> undivided() {
        var unions = new ArrayList<Union>();
        for (Subschema schema : all) {
            for (String keyword : List.of("oneOf", "anyOf")) {
                var union = new Union(schema, keyword);
                if (union.size() > 0) {
                    unions.add(union);
                }
            }
        }
        split.forEach(each -> unions.remove(each.union()));
        return unions;
    }

    /// Returns sets that together cover this one: one for each branch of an `anyOf` or a `oneOf`,
    /// or else one for each kind or value. Empty if it cannot be divided.
    Stream<ValueSet> cases(Steps steps) {
        List<Union> unions = undivided();
        if (!unions.isEmpty()) {
            return IntStream.range(0, unions.getFirst().size())
                    .mapToObj(i -> choose(unions.getFirst(), i, steps));
        }
        if (kinds.size() > 1) {
            return kinds.stream()
                    .map(kind ->
                            new ValueSet(all, none, split, Set.of(kind), values)
                                    .and(List.of(), steps));
        }
        return values == null || values.size() < 2
                ? Stream.of()
                : values.stream()
                        .map(value -> new ValueSet(all, none, split, kinds, List.of(value)));
    }

    /// Returns the values that a union allows through one alternative.
    ValueSet choose(Union union, int index, Steps steps) {
        var choices = new ArrayList<>(split);
        choices.add(new Choice(union, index));
        return new ValueSet(all, none, choices, kinds, values)
                .and(List.of(union.get(index)), steps);
    }

    /// Returns the values of a keyword in all schemas that have it.
    Stream<JsonNode> keyword(String name) {
        return all.stream().filter(each -> each.has(name)).map(each -> each.get(name));
    }

    Set<String> required(Steps steps) {
        keyword("required").forEach(each -> steps.take(JsonCost.ofTopLevel(each)));
        return keyword("required")
                .flatMap(JsonNode::valueStream)
                .map(JsonNode::asText)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /// Returns the names that `properties` lists.
    Stream<String> propertyNames() {
        return all.stream().flatMap(each -> each.named("properties").keySet().stream());
    }

    ValueSet property(String name, Steps steps) {
        var schemas = new ArrayList<Subschema>();
        for (Subschema schema : all) {
            boolean isCovered = schema.named("properties").containsKey(name);
            Stream.ofNullable(schema.named("properties").get(name)).forEach(schemas::add);
            for (Map.Entry<String, Subschema> each : schema.named("patternProperties").entrySet()) {
                steps.take();
                Patterns.Result match = Patterns.find(each.getKey(), name, steps);
                isCovered |= match.orElse(true);
                if (match.orElse(false)) {
                    schemas.add(each.getValue());
                }
            }
            if (!isCovered) {
                schemas.add(schema.otherProperties());
            }
        }
        return ANYTHING.and(schemas, steps);
    }

    /// Returns the values of the properties that `properties` does not list, and that match none of
    /// the patterns in `unmatched`.
    ValueSet otherProperties(Set<String> unmatched, Steps steps) {
        keyword("patternProperties").forEach(each -> steps.take(JsonCost.ofTopLevel(each)));
        return ANYTHING.and(
                all.stream()
                        .filter(each ->
                                unmatched.containsAll(each.named("patternProperties").keySet()))
                        .map(Subschema::otherProperties)
                        .toList(),
                steps);
    }

    /// Like [#otherProperties], for those that match a pattern.
    ValueSet propertiesMatching(String pattern, Steps steps) {
        return ANYTHING.and(
                all.stream()
                        .map(each ->
                                each.named("patternProperties").isEmpty()
                                        ? each.otherProperties()
                                        : each.named("patternProperties")
                                                .getOrDefault(pattern, Subschema.ANYTHING))
                        .toList(),
                steps);
    }

    int leadingItemCount() {
        return all.stream().mapToInt(Subschema::leadingItemCount).max().orElse(0);
    }

    ValueSet item(int index, Steps steps) {
        if (keyword("maxItems").anyMatch(max -> max.isNumber() && max.doubleValue() <= index)) {
            return ANYTHING.and(List.of(Subschema.NOTHING), steps);
        }
        return ANYTHING.and(all.stream().map(each -> each.item(index)).toList(), steps);
    }
}
