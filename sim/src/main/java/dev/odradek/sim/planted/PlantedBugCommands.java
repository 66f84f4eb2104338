package dev.odradek.sim.planted;

import dev.odradek.sim.planted.PlantedBug.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/// The commands of a [PlantingJvm]. Each prints one line per bug.
///
/// ```
/// tier TIER          searches for the bugs of one tier
/// search [NAME...]   searches for these bugs, or all, in ten times as many seeds
/// ```
///
/// `-Dplanted.seed=N` starts each search at seed N instead of the bug's recorded seed, or 1.
/// `-Dplanted.seeds=N` gives up after N seeds.
final class PlantedBugCommands {
    private static final int SEARCH_FACTOR = 10;

    private final List<Simulation> simulations;
    private final List<PlantedBug> bugs;

    PlantedBugCommands(List<Simulation> simulations) {
        this.simulations = simulations;
        this.bugs = simulations.stream().flatMap(each -> each.bugs().stream()).toList();
    }

    /// @return whether every selected bug passed its check
    boolean run(List<String> command) {
        List<String> arguments = command.subList(1, command.size());
        return switch (command.getFirst()) {
            case "tier" -> search(bug -> bug.tier() == Tier.valueOf(arguments.getFirst()), 1);
            case "search" -> search(named(arguments), SEARCH_FACTOR);
            default -> throw new IllegalArgumentException("Unknown command: " + command);
        };
    }

    private Predicate<PlantedBug> named(List<String> names) {
        List<String> known = bugs.stream().map(PlantedBug::name).toList();
        List<String> unknown = new ArrayList<>(names);
        unknown.removeAll(known);
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException(
                    "Unknown planted bugs " + unknown + "; the known ones are " + known);
        }
        return bug -> names.isEmpty() || names.contains(bug.name());
    }

    private boolean search(Predicate<PlantedBug> isSelected, int seedsFactor) {
        boolean passed = true;
        for (Simulation simulation : simulations) {
            var search = new BugSearch(simulation);
            int seeds = Integer.getInteger("planted.seeds", simulation.seedsMax() * seedsFactor);
            passed &=
                    checkEach(
                            simulation.bugs().stream().filter(isSelected).toList(),
                            bug -> search.find(bug, firstSeedOf(bug), seeds));
        }
        return passed;
    }

    private static long firstSeedOf(PlantedBug bug) {
        return Long.getLong("planted.seed", bug.recordedSeed().orElse(1));
    }

    private static boolean checkEach(List<PlantedBug> bugs, Function<PlantedBug, Verdict> check) {
        boolean passed = true;
        for (PlantedBug bug : bugs) {
            Verdict verdict;
            try {
                verdict = check.apply(bug);
            } catch (InvalidEditException e) {
                verdict = Verdict.fail(bug, "%s", e.getMessage());
            }
            System.out.println(verdict.line());
            passed &= verdict.passed();
        }
        return passed;
    }
}
