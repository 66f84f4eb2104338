package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs a fixed-rate load on a fresh node, and measures how long its CPU usage takes to fall to
/// within 20% of the steady state. The steady state is measured afterwards with the same load.
public record WarmUp(FixedRate load, int seconds) implements Workload {
    private static final Duration STEP = Duration.ofSeconds(1);
    private static final double STEADY = 1.2;
    private static final double MILLIS_PER_SECOND = 1e3;

    @Override
    public String name() {
        return load.name();
    }

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(name(), load.partitions());
        var tally = new Tally();
        List<ProcessorTime> steps = new ArrayList<>();
        try (var loop = LoadLoop.realtime()) {
            var clients = load.producers().connect(loop, tally, topic);
            var process = broker.process();
            try (var _ = new OpenLoop(clients, load.perSecond(topic))) {
                ProcessorTime before = process.cpuTime();
                for (int step = 0; step < seconds; step++) {
                    MeasuredBroker.pause(STEP);
                    ProcessorTime now = process.cpuTime();
                    steps.add(now.minus(before));
                    before = now;
                }
            }
            new LoadMeter(broker, loop, tally).finish();
        }
        LoadMeter.Reading steady = load.produce(broker, topic);
        double perStep =
                steady.cpuTime().total() / steady.seconds() * STEP.toMillis() / MILLIS_PER_SECOND;
        broker.recordFigure(
                name(),
                "wall",
                "time until within 20% of steady CPU, at most " + seconds,
                FigureUnit.SECONDS,
                steadyAfter(steps, perStep) * STEP.toMillis() / MILLIS_PER_SECOND);
        broker.recordFigure(
                name(),
                "cpu",
                "CPU above steady state in " + seconds + " s, including JIT",
                FigureUnit.CPU_SECONDS,
                Math.max(0, steps.stream().mapToDouble(each -> each.total() - perStep).sum()));
        broker.recordDetail(
                name(),
                "jit",
                "total JIT compilation",
                FigureUnit.CPU_SECONDS,
                steps.stream().mapToDouble(ProcessorTime::compilers).sum());
        broker.delete(topic);
    }

    /// Returns the number of steps before CPU time, including JIT compilation, stays within 20%
    /// above `steady` seconds per step. Each step is replaced by the median of itself and its
    /// neighbors, so that a brief disturbance does not affect the result.
    static int steadyAfter(List<ProcessorTime> steps, double steady) {
        int after = steps.size();
        while (after > 0 && smooth(steps, after - 1) <= STEADY * steady) {
            after--;
        }
        return after;
    }

    private static double smooth(List<ProcessorTime> steps, int at) {
        return median(steps.subList(Math.max(0, at - 1), Math.min(at + 2, steps.size())));
    }

    private static double median(List<ProcessorTime> steps) {
        double[] sorted = steps.stream().mapToDouble(ProcessorTime::total).sorted().toArray();
        return sorted[sorted.length / 2];
    }
}
