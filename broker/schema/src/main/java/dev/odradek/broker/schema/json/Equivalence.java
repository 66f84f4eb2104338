package dev.odradek.broker.schema.json;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.broker.format.Steps;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Tests whether two schemas have the same restrictions, word for word, wherever their references
/// lead. This decides the keywords that [JsonCompatibility] cannot compare.
final class Equivalence {
    private static final int PAIR_BYTES = 64;

    private static final int GLANCE_PAIRS = 64;
    private static final int VALUES_PER_STEP = 16;

    private record Pair(Subschema one, Subschema other) {}

    private Equivalence() {}

    static boolean holds(Subschema one, Subschema other, Steps steps) {
        return holds(one, other, Integer.MAX_VALUE, steps);
    }

    /// Returns false for large schemas, so it is cheap enough to precede every comparison.
    static boolean holdsAtAGlance(Subschema one, Subschema other, Steps steps) {
        return holds(one, other, GLANCE_PAIRS, steps);
    }

    private static boolean holds(Subschema one, Subschema other, int pairsMax, Steps steps) {
        var seen = new HashSet<Pair>();
        for (var pending = new ArrayDeque<>(List.of(new Pair(one, other))); !pending.isEmpty(); ) {
            steps.take();
            Pair pair = pending.remove();
            int pairs = seen.size() + pending.size();
            for (Map<String, Subschema> each : pair.one().children.values()) {
                pairs += each.size();
            }
            if (pairs > pairsMax) {
                return false;
            }
            steps.requireRoom((long) PAIR_BYTES * pairs);
            if (seen.add(pair) && !matches(pair.one(), pair.other(), pending, steps)) {
                return false;
            }
        }
        return true;
    }

    /// Compares the schemas' own keywords, and adds the pairs within them to `pending`.
    private static boolean matches(
            Subschema one, Subschema other, ArrayDeque<Pair> pending, Steps steps) {
        if (one.json.isBoolean() || other.json.isBoolean()) {
            return one.equals(other);
        }
        // The target of a dynamic reference depends on the documents around it.
        if (one.isDynamic() || !Set.copyOf(one.keywords()).equals(Set.copyOf(other.keywords()))) {
            return false;
        }
        if (one.target != null && other.target != null) {
            pending.add(new Pair(one.target, other.target));
        } else if (one.target != null
                || other.target != null
                || !one.get("$ref").equals(other.get("$ref"))) {
            return false;
        }
        for (String keyword : one.keywords()) {
            Map<String, Subschema> children = one.named(keyword);
            boolean hasData = children.isEmpty() || keyword.equals("dependencies");
            steps.take(
                    (hasData
                                    ? Math.max(
                                            JsonCost.of(one.get(keyword)),
                                            JsonCost.of(other.get(keyword)))
                                    : children.size())
                            / VALUES_PER_STEP);
            if (!keyword.equals("$ref")
                    && (!children.keySet().equals(other.named(keyword).keySet())
                            || !haveEqualData(
                                    one.get(keyword), other.get(keyword), children.keySet()))) {
                return false;
            }
            children.forEach((name, child) ->
                    pending.add(new Pair(child, requireNonNull(other.named(keyword).get(name)))));
        }
        return true;
    }

    /// @param schemas the members that are schemas. Only `dependencies` mixes them with data
    private static boolean haveEqualData(JsonNode one, JsonNode other, Set<String> schemas) {
        if (schemas.isEmpty()) {
            return one.equals(other) || JsonTrees.identity(one).equals(JsonTrees.identity(other));
        }
        return schemas.contains("")
                || (one.size() == other.size()
                        && one.propertyStream()
                                .allMatch(each ->
                                        schemas.contains(each.getKey())
                                                || each.getValue()
                                                        .equals(other.get(each.getKey()))));
    }
}
