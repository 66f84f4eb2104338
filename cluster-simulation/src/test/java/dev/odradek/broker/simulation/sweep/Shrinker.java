package dev.odradek.broker.simulation.sweep;

import dev.odradek.broker.simulation.cluster.Recipe;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Finds a recipe with few ingredients that fails in the same way as a given one.
///
/// It leaves out one ingredient at a time. That also changes the order of all later events, so the
/// failure may disappear by chance. Each further pass therefore tries more seeds for each
/// ingredient, until a pass removes nothing or the budget is spent.
final class Shrinker {
    private static final int SEEDS_FACTOR = 4;

    private final Function<Recipe, Outcome> simulation;
    private int runsLeft;

    /// The result of one run.
    ///
    /// @param failure the name of the violated invariant, or another name for the kind of failure
    /// @param ingredients those that the run has used
    record Outcome(Optional<String> failure, Collection<String> ingredients) {}

    Shrinker(Function<Recipe, Outcome> simulation, int runsMax) {
        this.simulation = simulation;
        this.runsLeft = runsMax;
    }

    /// Returns `failing` itself if no ingredient can be left out.
    Recipe shrink(Recipe failing) {
        Outcome original = simulation.apply(failing);
        Recipe best = failing;
        List<String> needed = List.copyOf(original.ingredients());
        for (int seeds = 1; runsLeft > 0; seeds *= SEEDS_FACTOR) {
            int before = needed.size();
            // The latest first, because the run stays the same until it would have used them.
            for (String ingredient : needed.reversed()) {
                List<String> rest = new ArrayList<>(needed);
                for (int i = 0; i < seeds && runsLeft > 0 && needed.contains(ingredient); i++) {
                    rest.remove(ingredient);
                    Recipe candidate = best.withSeed(best.seed() + i).withOnly(rest);
                    runsLeft--;
                    Outcome outcome = simulation.apply(candidate);
                    if (outcome.failure().equals(original.failure())) {
                        needed = List.copyOf(outcome.ingredients());
                        best = candidate.withOnly(needed);
                    }
                }
            }
            if (seeds > 1 && needed.size() == before) {
                break;
            }
        }
        return best;
    }
}
