package dev.odradek.sim.planted;

import dev.odradek.sim.ViolationException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// Searches the seeds of one simulation for planted bugs.
///
/// A bug is found only if a seed violates the bug's own invariant, and passes without the bug. A
/// seed that fails in another way proves nothing, and the search continues. A [LinkageError] shows
/// that the planted code is broken, and fails the search at once.
final class BugSearch {
    private final Simulation simulation;
    // Results without a bug, by seed. Many bugs share a seed.
    private final Map<Long, Optional<Throwable>> controlRuns = new HashMap<>();

    BugSearch(Simulation simulation) {
        this.simulation = simulation;
    }

    /// Tries up to `seeds` suitable seeds.
    ///
    /// @throws InvalidEditException if the bug cannot be planted
    Verdict find(PlantedBug bug, long firstSeed, int seeds) {
        Map<String, Integer> otherFailures = new TreeMap<>();
        long[] candidates =
                LongStream.iterate(firstSeed, seed -> seed + 1)
                        .filter(simulation.isSuitable())
                        .limit(seeds)
                        .toArray();
        try (Planting planting = Planting.plant(bug)) {
            for (long seed : candidates) {
                Throwable failure = failureOf(seed).orElse(null);
                if (failure instanceof LinkageError) {
                    return Verdict.fail(bug, "the planted code does not link: %s", failure);
                }
                if (failure instanceof ViolationException violation
                        && violation.invariant().equals(bug.invariant())) {
                    planting.remove();
                    return confirm(bug, seed);
                }
                if (failure != null) {
                    otherFailures.merge(nameOf(failure), 1, Integer::sum);
                }
            }
        }
        return Verdict.fail(
                bug,
                "no seed from %d to %d violates %s; other failures: %s",
                firstSeed,
                candidates[seeds - 1],
                bug.invariant(),
                otherFailures.isEmpty() ? "none" : otherFailures);
    }

    private Verdict confirm(PlantedBug bug, long seed) {
        Optional<Throwable> control = controlRuns.computeIfAbsent(seed, this::failureOf);
        if (control.isPresent()) {
            return Verdict.fail(bug, "seed %d also fails without the bug: %s", seed, control.get());
        }
        long recorded = bug.recordedSeed().orElse(seed);
        String hint = seed == recorded ? "" : " (the recorded seed is " + recorded + ")";
        return Verdict.pass(bug, "seed %d violates %s%s", seed, bug.invariant(), hint);
    }

    private Optional<Throwable> failureOf(long seed) {
        try {
            simulation.run().withSeed(seed);
            return Optional.empty();
        } catch (IOException | RuntimeException | AssertionError | LinkageError e) {
            return Optional.of(
                    causeOfType(e, LinkageError.class)
                            .or(() -> causeOfType(e, ViolationException.class))
                            .orElse(e));
        }
    }

    private static Optional<Throwable> causeOfType(Throwable failure, Class<?> type) {
        Throwable cause = failure;
        while (cause != null && !type.isInstance(cause)) {
            cause = cause.getCause();
        }
        return Optional.ofNullable(cause);
    }

    private static String nameOf(Throwable failure) {
        return failure instanceof ViolationException violation
                ? violation.invariant().toString()
                : failure.getClass().getSimpleName();
    }
}
