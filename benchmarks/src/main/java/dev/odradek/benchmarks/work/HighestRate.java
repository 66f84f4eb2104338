package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.StockTraffic;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;

/// Raises the rate of a load in steps, and reports the last one that keeps the end-to-end p99 below
/// a limit. Lowers the rate if the first one fails. A step has two attempts, because one stall of
/// the machine can fail it.
public record HighestRate(ClusterLoad load, Duration p99Max) implements Workload {
    private static final double STEP = 1.25;
    private static final int STEPS_DOWN_MAX = 6;
    private static final int ATTEMPTS = 2;

    @Override
    public String name() {
        return load.name();
    }

    @Override
    public void run(MeasuredBroker broker) {
        Topic topic = broker.createForLoad(name(), load.partitions());
        double highest = 0;
        try (var traffic = load.settledTraffic(broker)) {
            double rate = load.perSecond();
            while (isSustained(broker, traffic, rate)) {
                highest = rate;
                rate *= STEP;
            }
            for (int i = 0; highest == 0 && i < STEPS_DOWN_MAX; i++) {
                rate /= STEP;
                highest = isSustained(broker, traffic, rate) ? rate : 0;
            }
        } finally {
            broker.delete(topic);
        }
        broker.recordFigure(
                name(),
                "rate",
                "highest rate with an end-to-end p99 below " + p99Max.toMillis() + " ms",
                FigureUnit.MB_PER_SECOND,
                highest * load.records().valueBytes() / 1e6);
    }

    private boolean isSustained(MeasuredBroker broker, StockTraffic traffic, double perSecond) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            long _ = traffic.send(perSecond, broker.pace().measured());
            if (traffic.drain().getValueAtPercentile(99) < p99Max.toNanos()) {
                return true;
            }
        }
        return false;
    }
}
