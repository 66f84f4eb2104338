package dev.odradek.broker.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.broker.format.Steps;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Proves that none of a writer's values satisfies a schema, which `not` and `oneOf` require.
final class Disjointness {
    /// How deep to look for a required property that tells objects apart.
    private static final int PROPERTY_LEVELS = 2;

    private static final int UNION_LEVELS = 3;
    private static final int VALUES_PER_STEP = 4;

    private record Unions(Union reader, Union writer) {}

    /// The alternatives of a reader that are equivalent to one of a writer.
    ///
    /// @param changed the reader's other alternatives
    private record Twins(Map<Integer, List<Integer>> byWriter, BitSet changed) {}

    private final Steps steps;
    private final Map<Union, UnionIndex> indexes = new HashMap<>();
    private final Map<Unions, Twins> twins = new HashMap<>();

    Disjointness(Steps steps) {
        this.steps = steps;
    }

    UnionIndex indexOf(Union union) {
        return indexes.computeIfAbsent(union, _ -> new UnionIndex(union, steps));
    }

    boolean excludes(ValueSet values, Subschema schema) {
        return areDisjoint(values, ValueSet.of(schema, steps), PROPERTY_LEVELS, UNION_LEVELS)
                || values.excluded().anyMatch(each -> Equivalence.holds(each, schema, steps));
    }

    /// Returns an alternative other than `own` that one of the values may satisfy, or -1.
    int rival(Union reader, int own, ValueSet writer) {
        BitSet rivals = indexOf(reader).overlapping(writer);
        rivals.clear(own);
        for (ValueSet.Choice choice : writer.split()) {
            // A value of one alternative of a oneOf satisfies none of the others, nor their twins.
            if (choice.union().isExclusive() && rivals.cardinality() > 1) {
                Twins known =
                        twins.computeIfAbsent(new Unions(reader, choice.union()), this::twinsOf);
                var possible = (BitSet) known.changed().clone();
                known.byWriter().getOrDefault(choice.index(), List.of()).forEach(possible::set);
                rivals.and(possible);
            }
        }
        return rivals.stream()
                .filter(each -> !excludes(writer, reader.get(each)))
                .findFirst()
                .orElse(-1);
    }

    /// It may overlook twins, which only costs time.
    private Twins twinsOf(Unions unions) {
        var found = new Twins(new HashMap<>(), new BitSet());
        for (int i = 0; i < unions.reader().size(); i++) {
            List<Integer> similar =
                    indexOf(unions.writer())
                            .resembling(ValueSet.ANYTHING.choose(unions.reader(), i, steps));
            int twin = similar.isEmpty() ? i : similar.getFirst();
            if (twin < unions.writer().size()
                    && Equivalence.holds(
                            unions.reader().get(i), unions.writer().get(twin), steps)) {
                found.byWriter().computeIfAbsent(twin, _ -> new ArrayList<>()).add(i);
            } else {
                found.changed().set(i);
            }
        }
        return found;
    }

    private boolean areDisjoint(List<JsonNode> one, List<JsonNode> other) {
        steps.take((JsonCost.of(one) + JsonCost.of(other)) / VALUES_PER_STEP);
        return Collections.disjoint(JsonTrees.identities(one), JsonTrees.identities(other));
    }

    private boolean areDisjoint(ValueSet one, ValueSet other, int propertyLevels, int unionLevels) {
        List<Kind> shared = one.kinds().stream().filter(other.kinds()::contains).toList();
        List<JsonNode> values = one.values();
        List<JsonNode> others = other.values();
        if (shared.isEmpty() || (values != null && others != null && areDisjoint(values, others))) {
            return true;
        }
        if (propertyLevels > 0
                && shared.equals(List.of(Kind.OBJECT))
                && Stream.concat(one.required(steps).stream(), other.required(steps).stream())
                        .anyMatch(name ->
                                areDisjoint(
                                        one.property(name, steps),
                                        other.property(name, steps),
                                        propertyLevels - 1,
                                        unionLevels))) {
            return true;
        }
        boolean dividesOther = !other.undivided().isEmpty();
        return unionLevels > 0
                && (dividesOther || !one.undivided().isEmpty())
                && (dividesOther ? other : one)
                        .cases(steps)
                        .allMatch(each ->
                                areDisjoint(
                                        dividesOther ? one : other,
                                        each,
                                        propertyLevels,
                                        unionLevels - 1));
    }
}
