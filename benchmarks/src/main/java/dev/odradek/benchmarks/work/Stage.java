package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Findings;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// A part of a round that starts and stops its own nodes.
public interface Stage {
    /// Returns the name used in figures and rejected measurements.
    String name();

    /// Returns the names under which this stage reports figures. If the stage fails, all of them
    /// are rejected.
    default List<String> parts() {
        return List.of(name());
    }

    /// Returns a stage that runs only the named workloads. Empty if there are none, or if they
    /// cannot run without the others.
    default Optional<Stage> subset(Predicate<String> isSelected) {
        return Optional.empty();
    }

    /// Returns whether the stage warms up the benchmark's own clients before it measures.
    default boolean warmsUpClients() {
        return false;
    }

    /// @param round the round number, starting at 1
    /// @param progress notified of each step
    /// @throws MeasurementRejectedException if the measurement is not comparable
    void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException;

    /// Notified when a stage begins a new step.
    @FunctionalInterface
    interface Progress {
        void stepStarted(String work);
    }
}
