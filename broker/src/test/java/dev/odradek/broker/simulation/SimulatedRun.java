package dev.odradek.broker.simulation;

import dev.odradek.sim.ViolationException;
import java.util.function.Consumer;

/// The simulation of one seed.
interface SimulatedRun {
    /// Reports all later faults and frames to `lines`.
    void trace(Consumer<String> lines);

    /// @throws ViolationException if an invariant does not hold
    void run();

    /// Returns a hash of the run, which is the same for the same seed on any machine.
    long traceHash();
}
