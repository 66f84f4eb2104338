package dev.odradek.benchmarks.work;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// A workload that runs against a started broker.
public interface Workload {
    /// Returns the name used in figures and rejected measurements, such as `bulk-1k`.
    String name();

    /// Returns the names under which it records figures. The last one has those of the load itself.
    default List<String> parts() {
        return List.of(name());
    }

    /// Runs the workload and records its figures.
    ///
    /// @param broker a running broker, which is left running
    /// @throws MeasurementRejectedException if the measurement is not comparable
    void run(MeasuredBroker broker) throws MeasurementRejectedException;

    /// Returns the workloads with a selected name, unless there are none.
    static Optional<List<Workload>> select(List<Workload> all, Predicate<String> isSelected) {
        List<Workload> some =
                all.stream().filter(work -> work.parts().stream().anyMatch(isSelected)).toList();
        return some.isEmpty() ? Optional.empty() : Optional.of(some);
    }
}
