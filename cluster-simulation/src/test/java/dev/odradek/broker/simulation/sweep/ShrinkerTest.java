package dev.odradek.broker.simulation.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.cluster.Ingredients;
import dev.odradek.broker.simulation.cluster.Preset;
import dev.odradek.broker.simulation.cluster.Recipe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
    private static final Recipe FAILING = new Recipe(Preset.DEFAULT, 7);
    private static final Optional<String> LOST = Optional.of("Lost");

    private final List<Recipe> runs = new ArrayList<>();

    @Test
    void keepsOnlyWhatTheFailureNeeds() {
        Recipe shortest =
                shrink(100, (_, used) -> LOST.filter(_ -> used.containsAll(List.of("B", "D"))));

        assertThat(shortest.command()).isEqualTo("bin/odradek-simulate.sh --only B,D 7 1");
    }

    @Test
    void doesNotFollowAnotherFailure() {
        Recipe shortest = shrink(100, (_, used) -> used.contains("C") ? LOST : Optional.of("Slow"));

        assertThat(shortest.named()).containsExactly("C");
    }

    @Test
    void triesOtherSeedsIfTheFailureDisappearsByChance() {
        Recipe shortest =
                shrink(
                        100,
                        (seed, used) ->
                                LOST.filter(_ ->
                                        used.size() == 4 || (seed == 9 && used.contains("A"))));

        assertThat(shortest.command()).isEqualTo("bin/odradek-simulate.sh --only A 9 1");
    }

    @Test
    void givesUpAfterItsBudget() {
        Recipe shortest = shrink(10, (_, used) -> LOST.filter(_ -> used.size() == 4));

        assertThat(shortest).isEqualTo(FAILING);
        assertThat(runs).hasSize(1 + 10);
    }

    /// Shrinks a simulation in which each seed draws the ingredients A to D.
    private Recipe shrink(int runsMax, BiFunction<Long, List<String>, Optional<String>> failure) {
        return new Shrinker(
                        recipe -> {
                            runs.add(recipe);
                            Ingredients ingredients = recipe.newIngredients();
                            List<String> used =
                                    Stream.of("A", "B", "C", "D")
                                            .filter(name -> ingredients.use(name, true))
                                            .toList();
                            return new Shrinker.Outcome(failure.apply(recipe.seed(), used), used);
                        },
                        runsMax)
                .shrink(FAILING);
    }
}
