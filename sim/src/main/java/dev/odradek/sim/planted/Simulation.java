package dev.odradek.sim.planted;

import dev.odradek.sim.ViolationException;
import java.io.IOException;
import java.util.List;
import java.util.function.LongPredicate;

/// A seeded simulation, and the bugs that it must find.
///
/// @param isSuitable selects the seeds that a search runs; it must hold for some
/// @param seedsMax the number of suitable seeds after which a build gives up on a bug
public record Simulation(Run run, LongPredicate isSuitable, int seedsMax, List<PlantedBug> bugs) {
    public Simulation(Run run, int seedsMax, List<PlantedBug> bugs) {
        this(run, _ -> true, seedsMax, bugs);
    }

    /// Runs one seed.
    @FunctionalInterface
    public interface Run {
        /// @throws ViolationException at the first invariant that does not hold
        void withSeed(long seed) throws IOException;
    }
}
