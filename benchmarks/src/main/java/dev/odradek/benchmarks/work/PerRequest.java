package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.SystemCalls;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.compat.harness.Allocation;
import java.util.OptionalDouble;

/// Measures the broker's system calls and heap allocation per request. Counting slows the broker
/// down, so it runs separately from all timed workloads, and after them.
///
/// @param load the workload to run; its name is the prefix of this workload's name
public record PerRequest(FixedRate load) implements Workload {

    @Override
    public String name() {
        return load.name() + "-calls";
    }

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.create(name(), load.partitions());
        var tally = new Tally();
        try (var loop = LoadLoop.realtime()) {
            var clients = load.producers().connect(loop, tally, topic);
            try (var _ = new OpenLoop(clients, load.perSecond(topic))) {
                MeasuredBroker.pause(broker.pace().warmUp());
                systemCalls(broker, tally);
                allocation(broker, tally);
            }
            new LoadMeter(broker, loop, tally).finish();
        }
        broker.delete(topic);
    }

    private void systemCalls(MeasuredBroker broker, Tally tally)
            throws MeasurementRejectedException {
        int seconds = Math.toIntExact(broker.pace().measured().toSeconds());
        long before = tally.counts().completed();
        long start = System.nanoTime();
        OptionalDouble calls =
                SystemCalls.perSecond(broker.node().directory(), broker.process().pid(), seconds);
        double requests =
                (tally.counts().completed() - before) / ((System.nanoTime() - start) / 1e9);
        if (calls.isEmpty() || requests <= 0) {
            throw new MeasurementRejectedException(
                    "neither perf nor strace can count system calls here");
        }
        broker.recordFigure(
                name(),
                "calls",
                "system calls",
                FigureUnit.CALLS_PER_REQUEST,
                calls.getAsDouble() / requests);
    }

    private void allocation(MeasuredBroker broker, Tally tally) {
        try (var allocation = new Allocation(broker.process().pid())) {
            MeasuredBroker.pause(broker.pace().warmUp());
            long bytesBefore = allocation.bytes();
            long before = tally.counts().completed();
            MeasuredBroker.pause(broker.pace().measured());
            long bytes = allocation.bytes() - bytesBefore;
            long requests = tally.counts().completed() - before;
            broker.recordFigure(
                    name(),
                    "allocated",
                    "heap allocated",
                    FigureUnit.BYTES_PER_REQUEST,
                    (double) bytes / Math.max(1, requests));
        }
    }
}
