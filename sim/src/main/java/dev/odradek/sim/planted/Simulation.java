package dev.odradek.sim.planted;

import dev.odradek.sim.ViolationException;
import java.io.IOException;
import java.util.List;

/// A seeded simulation, and the bugs that it must find.
///
/// @param seedsMax the number of seeds after which a build gives up on a bug
public record Simulation(Run run, int seedsMax, List<PlantedBug> bugs) {
    /// Runs one seed.
    @FunctionalInterface
    public interface Run {
        /// @throws ViolationException at the first invariant that does not hold
        void withSeed(long seed) throws IOException;
    }
}
