package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.PacedProducer;
import dev.odradek.benchmarks.load.StockTraffic;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;
import org.HdrHistogram.Histogram;

/// [StockTraffic] at a fixed rate. Measures the CPU usage of all nodes and the end-to-end latency.
///
/// @param groups the number of consumer groups, each of which reads all records
public record ClusterLoad(
        String name, PacedProducer.Records records, int perSecond, int partitions, int groups)
        implements Workload {
    /// A longer measurement than usual, so that the p99 of a low rate has enough samples.
    private static final int TIMES = 4;

    /// @param percent the nodes' CPU usage, as a percentage of one processor
    record Cost(double percent, double p99) {}

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        var _ = measure(broker);
    }

    Cost measure(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(name, partitions);
        try (var traffic = settledTraffic(broker)) {
            Duration length = broker.pace().measured().multipliedBy(TIMES);
            var window = TrafficWindow.measure(broker, traffic, perSecond, length);
            ProcessorTime used = window.used();
            Histogram latencies = window.latencies();
            double percent = 100 / window.seconds();
            FigureUnit unit = FigureUnit.PERCENT_OF_A_CORE;
            broker.recordFigure(name, "cpu", "CPU of all nodes", unit, used.work() * percent);
            broker.recordDetail(name, "gc", "of which GC", unit, used.collector() * percent);
            broker.recordDetail(name, "jit", "JIT compilation", unit, used.compilers() * percent);
            broker.recordFigure(
                    name, "rss", "resident set of all nodes", FigureUnit.MIB, broker.residentMib());
            CommonFigures.latencies(broker, name, "end-to-end", latencies);
            return new Cost(used.work() * percent, latencies.getValueAtPercentile(99));
        } finally {
            broker.delete(topic);
        }
    }

    /// Starts the clients on an existing topic, and runs them until the nodes have warmed up.
    StockTraffic settledTraffic(MeasuredBroker broker) {
        var traffic = new StockTraffic(broker.clientSettings(), name, records, groups);
        try {
            Settling.settle(broker, name, length -> traffic.send(perSecond, length));
            var _ = traffic.drain();
            return traffic;
        } catch (RuntimeException e) {
            traffic.close();
            throw e;
        }
    }

    ClusterLoad withPartitions(int count) {
        return new ClusterLoad(name + "-" + count, records, perSecond, count, groups);
    }
}
