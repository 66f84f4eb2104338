package dev.odradek.broker.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.broker.format.Steps;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the alternatives of a union that concern some values, so that comparing two unions does
/// not compare every pair of alternatives.
final class UnionIndex {
    /// Limits the cases of an alternative that combines or nests unions.
    private static final int LEVELS_MAX = 2;

    /// A case of the alternative with the index `owner`.
    private record Leaf(int owner, ValueSet values) {}

    /// A mark by which an alternative can be recognized in another version. It is comparable, so
    /// that names with equal hash codes do not slow down the index.
    private record Trait(Source source, String property, String text) implements Comparable<Trait> {
        private static final Comparator<Trait> ORDER =
                Comparator.comparing(Trait::source)
                        .thenComparing(Trait::property)
                        .thenComparing(Trait::text);

        enum Source {
            NAME,
            PROPERTY,
            VALUE,
            VALUE_OF_PROPERTY
        }

        static Trait name(String name) {
            return new Trait(Source.NAME, "", name);
        }

        static Trait property(String name) {
            return new Trait(Source.PROPERTY, name, "");
        }

        /// @param property null for a value of the alternative itself
        static Trait value(@Nullable String property, JsonNode value) {
            return property == null
                    ? new Trait(Source.VALUE, "", JsonTrees.identity(value))
                    : new Trait(Source.VALUE_OF_PROPERTY, property, JsonTrees.identity(value));
        }

        @Override
        public int compareTo(Trait other) {
            return ORDER.compare(this, other);
        }
    }

    private final Steps steps;
    private final List<Leaf> leaves = new ArrayList<>();
    private final Map<Trait, List<Integer>> leavesByTrait = new HashMap<>();

    /// The leaves that do not list their values.
    private final BitSet unlisted = new BitSet();

    /// The leaves that may allow properties that they do not declare.
    private final BitSet open = new BitSet();

    /// The leaves that may allow a property without listing its values, by its name.
    private final Map<String, BitSet> unlistedByProperty = new HashMap<>();

    UnionIndex(Union union, Steps steps) {
        this.steps = steps;
        for (int i = 0; i < union.size(); i++) {
            add(i, ValueSet.ANYTHING.choose(union, i, steps), LEVELS_MAX);
        }
    }

    private void add(int owner, ValueSet values, int levels) {
        if (levels > 0 && values.undivided().size() == 1) {
            values.cases(steps).forEach(each -> add(owner, each, levels - 1));
            return;
        }
        int leaf = leaves.size();
        leaves.add(new Leaf(owner, values));
        unlisted.set(leaf, values.values() == null);
        open.set(
                leaf,
                values.kinds().contains(Kind.OBJECT)
                        && !values.otherProperties(Set.of(), steps).isEmpty());
        traitsOf(values)
                .forEach(each ->
                        leavesByTrait.computeIfAbsent(each, _ -> new ArrayList<>()).add(leaf));
    }

    /// Returns the most telling traits first.
    private List<Trait> traitsOf(ValueSet values) {
        var traits = new ArrayList<Trait>(valuesOf(null, values));
        values.split().reversed().stream()
                .map(each -> each.chosen().name)
                .filter(each -> !each.isEmpty())
                .forEach(each -> traits.add(Trait.name(each)));
        List<String> names = values.propertyNames().distinct().toList();
        names.forEach(name -> traits.addAll(valuesOf(name, values.property(name, steps))));
        names.forEach(name -> traits.add(Trait.property(name)));
        return traits;
    }

    private static List<Trait> valuesOf(@Nullable String property, ValueSet values) {
        List<JsonNode> listed = values.values();
        return listed == null
                ? List.of()
                : listed.stream().map(each -> Trait.value(property, each)).toList();
    }

    private List<Integer> leavesWith(Trait trait) {
        return leavesByTrait.getOrDefault(trait, List.of());
    }

    /// Returns the alternatives that are alone in sharing some trait with the values, likeliest
    /// first.
    List<Integer> resembling(ValueSet values) {
        return traitsOf(values).stream()
                .map(this::soleOwner)
                .filter(each -> each >= 0)
                .distinct()
                .toList();
    }

    /// Returns the only alternative with a name, or -1.
    int named(String name) {
        return soleOwner(Trait.name(name));
    }

    private int soleOwner(Trait trait) {
        List<Integer> found = leavesWith(trait);
        if (found.isEmpty()) {
            return -1;
        }
        int owner = leaves.get(found.getFirst()).owner();
        return owner == leaves.get(found.getLast()).owner() ? owner : -1;
    }

    /// Returns at least the alternatives that one of the values satisfies.
    BitSet overlapping(ValueSet values) {
        var remaining = new BitSet();
        remaining.set(0, leaves.size());
        if (values.values() != null) {
            retain(remaining, unlisted, valuesOf(null, values));
        }
        if (values.kinds().equals(Set.of(Kind.OBJECT))) {
            for (String name : values.required(steps)) {
                if (remaining.cardinality() > 1) {
                    ValueSet property = values.property(name, steps);
                    if (property.values() == null) {
                        retain(remaining, open, List.of(Trait.property(name)));
                    } else {
                        retain(
                                remaining,
                                unlistedByProperty.computeIfAbsent(name, this::unlistedFor),
                                valuesOf(name, property));
                    }
                }
            }
        }
        var owners = new BitSet();
        steps.take(remaining.cardinality() / Long.SIZE);
        remaining.stream().forEach(leaf -> owners.set(leaves.get(leaf).owner()));
        return owners;
    }

    /// Retains the leaves that are in `kept` or have one of the traits.
    private void retain(BitSet remaining, BitSet kept, List<Trait> traits) {
        var allowed = (BitSet) kept.clone();
        for (Trait trait : traits) {
            List<Integer> found = leavesWith(trait);
            if (found.size() == leaves.size()) {
                return;
            }
            steps.take(1L + found.size() / Long.SIZE);
            found.forEach(allowed::set);
        }
        remaining.and(allowed);
    }

    private BitSet unlistedFor(String name) {
        steps.take(leaves.size() / Long.SIZE);
        var found = (BitSet) open.clone();
        leavesWith(Trait.property(name))
                .forEach(leaf ->
                        found.set(
                                leaf,
                                leaves.get(leaf).values().property(name, steps).values() == null));
        return found;
    }
}
