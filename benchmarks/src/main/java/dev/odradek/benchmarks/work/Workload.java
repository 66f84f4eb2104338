package dev.odradek.benchmarks.work;

/// A workload that runs against a started broker.
public interface Workload {
    /// Returns the name used in figures and rejected measurements, such as `bulk-1k`.
    String name();

    /// Runs the workload and records its figures.
    ///
    /// @param broker a running broker, which is left running
    /// @throws MeasurementRejectedException if the measurement is not comparable
    void run(MeasuredBroker broker) throws MeasurementRejectedException;
}
