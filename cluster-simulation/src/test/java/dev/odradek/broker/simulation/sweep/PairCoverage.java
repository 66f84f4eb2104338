package dev.odradek.broker.simulation.sweep;

import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.sim.FaultKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Tracks which traits and faults have occurred in the same seed. Not thread-safe.
final class PairCoverage {
    private final List<Enum<?>> known =
            Stream.<Enum<?>>concat(Stream.of(Trait.values()), Stream.of(FaultKind.values()))
                    .toList();
    private final Map<Enum<?>, Set<Enum<?>>> partners = new HashMap<>();

    void add(Collection<Trait> traits, Collection<FaultKind> faults) {
        List<Enum<?>> present = new ArrayList<>(traits);
        present.addAll(faults);
        present.forEach(
                each -> partners.computeIfAbsent(each, _ -> new HashSet<>()).addAll(present));
    }

    /// Returns the traits and faults that no seed has had.
    List<Enum<?>> absent() {
        return known.stream().filter(each -> !partners.containsKey(each)).toList();
    }

    /// Returns a line for each other trait or fault, with the later ones that it never met.
    List<String> missing() {
        List<Enum<?>> all = known.stream().filter(partners::containsKey).toList();
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            Set<Enum<?>> met = partners.getOrDefault(all.get(i), Set.of());
            List<Enum<?>> unmet =
                    all.subList(i + 1, all.size()).stream()
                            .filter(each -> !met.contains(each))
                            .toList();
            if (!unmet.isEmpty()) {
                lines.add(all.get(i) + " with " + unmet);
            }
        }
        return lines;
    }
}
