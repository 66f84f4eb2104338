package dev.odradek.broker.simulation.sweep;

import dev.odradek.base.check.Moment;
import dev.odradek.broker.simulation.ClusterRun;
import dev.odradek.broker.simulation.cluster.Preset;
import dev.odradek.broker.simulation.cluster.Recipe;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.fault.Moments;
import dev.odradek.sim.FaultKind;
import dev.odradek.sim.SeedSweep;
import dev.odradek.sim.ViolationException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;
import java.util.stream.Stream;

/// Runs simulated clusters in a [SeedSweep]: `SimulateClusters FROM EXTENT [BROKERS]`. Exits with
/// status 1 if a seed fails, or a moment has had too few faults.
///
/// `bin/odradek-simulate.sh` describes the options, and passes them as system properties.
final class SimulateClusters {
    private static final int SHRINK_RUNS = 150;

    private SimulateClusters() {}

    public static void main(String[] args) throws InterruptedException {
        Recipe first = recipeOf(args);
        boolean traces = Boolean.getBoolean("trace");
        if (!traces) {
            LogManager.getLogManager().reset();
            Logger.getLogger("").setLevel(Level.OFF);
        }
        // A single seed is usually the result of shrinking.
        int shrinkRuns = Integer.getInteger("shrink", args[1].equals("1") ? 0 : SHRINK_RUNS);
        var report = new SweepReport();
        boolean passed =
                new SeedSweep(first.seed(), args[1])
                        .run(
                                seed -> {
                                    var run = new ClusterRun(first.withSeed(seed));
                                    run.run();
                                    report.add(run);
                                },
                                seed -> commandsFor(first.withSeed(seed), shrinkRuns),
                                report::lines);
        int minimum = Integer.getInteger("min.faults", 0);
        List<String> rare = report.struckLessThan(minimum);
        if (passed && !rare.isEmpty()) {
            System.out.printf(
                    "Fewer than %d faults have followed these moments, so the sweep says too little"
                            + " about them: %s. Run it longer, or make seeds reach them more often.%n",
                    minimum, String.join(", ", rare));
        }
        System.exit(passed && rare.isEmpty() ? 0 : 1);
    }

    private static Recipe recipeOf(String[] args) {
        var recipe =
                new Recipe(
                        Preset.named(System.getProperty("preset", "default")),
                        Long.parseLong(args[0]),
                        args.length > 2 ? Integer.parseInt(args[2]) : Recipe.MAX_BROKERS);
        return System.getProperty("only") instanceof String only
                ? recipe.withOnly(parseIngredients(only))
                : recipe.with(parseIngredients(System.getProperty("with", "")));
    }

    private static List<String> parseIngredients(String list) {
        List<String> known =
                Stream.of(
                                Stream.of(Trait.values()).map(Trait::name),
                                Stream.of(FaultKind.values()).map(FaultKind::name),
                                Moments.ALL.stream().map(Moment::name))
                        .flatMap(names -> names)
                        .toList();
        List<String> names =
                Stream.of(list.split(",")).filter(Predicate.not(String::isEmpty)).toList();
        for (String name : names) {
            if (!name.contains("=") && !known.contains(name)) {
                System.err.printf(
                        "%s is no trait, fault, moment or name=value. The known names are %s%n",
                        name, String.join(", ", known));
                System.exit(2);
            }
        }
        return names;
    }

    private static String commandsFor(Recipe failing, int shrinkRuns) {
        Recipe shortest =
                shrinkRuns == 0
                        ? failing
                        : new Shrinker(SimulateClusters::outcomeOf, shrinkRuns).shrink(failing);
        return shortest.equals(failing)
                ? failing.command()
                : failing.command() + "\nor, with fewer ingredients: " + shortest.command();
    }

    private static Shrinker.Outcome outcomeOf(Recipe recipe) {
        ClusterRun run;
        try {
            run = new ClusterRun(recipe);
        } catch (RuntimeException e) {
            // The remaining settings contradict each other, or the traits.
            return new Shrinker.Outcome(Optional.of("invalid recipe"), List.of());
        }
        try {
            run.run();
            return new Shrinker.Outcome(Optional.empty(), run.ingredients());
        } catch (RuntimeException | AssertionError e) {
            String kind =
                    e instanceof ViolationException violation
                            ? violation.invariant().toString()
                            : e.getClass().getName();
            return new Shrinker.Outcome(Optional.of(kind), run.ingredients());
        }
    }
}
