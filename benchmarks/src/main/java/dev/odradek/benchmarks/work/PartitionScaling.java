package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.result.FigureUnit;
import java.util.List;

/// Runs a load on few and then on many partitions, and compares the two. Each has its own name, so
/// the first keeps its figures if the second is rejected.
public record PartitionScaling(ClusterLoad load, int manyPartitions) implements Workload {
    @Override
    public String name() {
        return load.name();
    }

    @Override
    public List<String> parts() {
        return List.of(name(), load.withPartitions(load.partitions()).name());
    }

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        int count = (int) broker.pace().scaled(manyPartitions, load.partitions() + 1);
        ClusterLoad.Cost few = measure(broker, load.partitions());
        ClusterLoad.Cost many = measure(broker, count);
        String title = " with %d partitions, relative to %d".formatted(count, load.partitions());
        broker.recordFigure(
                name(),
                "cpu-factor",
                "CPU" + title,
                FigureUnit.FACTOR,
                many.percent() / few.percent());
        broker.recordFigure(
                name(), "p99-factor", "p99" + title, FigureUnit.FACTOR, many.p99() / few.p99());
    }

    /// A failure rejects this load, and also the comparison.
    private ClusterLoad.Cost measure(MeasuredBroker broker, int partitions)
            throws MeasurementRejectedException {
        ClusterLoad sized = load.withPartitions(partitions);
        try {
            return sized.measure(broker);
        } catch (MeasurementRejectedException | RuntimeException | AssertionError e) {
            broker.reject(sized.name(), e);
            throw e;
        }
    }
}
