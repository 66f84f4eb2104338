package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.PacedProducer;
import dev.odradek.benchmarks.load.StockTraffic;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;
import java.util.Map;
import org.HdrHistogram.Histogram;

/// [StockTraffic] at a fixed rate. Measures the CPU usage of all nodes and the end-to-end latency.
///
/// @param groups the number of consumer groups, each of which reads all records
/// @param configs the topic's configs
public record ClusterLoad(
        String name,
        PacedProducer.Records records,
        int perSecond,
        int partitions,
        int groups,
        Map<String, String> configs)
        implements Workload {
    /// A longer measurement than usual, so that the p99 of a low rate has enough samples.
    private static final int TIMES = 3;

    /// @param percent the nodes' CPU usage, as a percentage of one processor
    record Cost(double percent, double p99) {}

    public ClusterLoad(
            String name, PacedProducer.Records records, int perSecond, int partitions, int groups) {
        this(name, records, perSecond, partitions, groups, Map.of());
    }

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        var _ = measure(broker);
    }

    Cost measure(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = createTopic(broker);
        try (var traffic = startTraffic(broker)) {
            Settling.settle(broker, name, length -> traffic.send(perSecond, length));
            var _ = traffic.drain();
            Duration length = broker.pace().measured().multipliedBy(TIMES);
            var window = TrafficWindow.measure(broker, traffic, perSecond, length);
            ProcessorTime used = window.used();
            Histogram latencies = window.latencies().consumed();
            double percent = 100 / window.seconds();
            FigureUnit unit = FigureUnit.PERCENT_OF_A_CORE;
            broker.recordFigure(name, "cpu", "CPU of all nodes", unit, used.work() * percent);
            broker.recordDetail(name, "gc", "of which GC", unit, used.collector() * percent);
            broker.recordDetail(name, "jit", "JIT compilation", unit, used.compilers() * percent);
            broker.recordDetail(
                    name, "clients", "CPU of the clients", unit, window.clientSeconds() * percent);
            broker.recordFigure(
                    name, "rss", "resident set of all nodes", FigureUnit.MIB, broker.residentMib());
            CommonFigures.latencies(broker, name, "end-to-end", latencies);
            broker.recordDetail(
                    name,
                    "acknowledged",
                    "p99 until the acknowledgement",
                    FigureUnit.MILLIS,
                    window.latencies().acknowledged().getValueAtPercentile(99) / 1e6);
            return new Cost(used.work() * percent, latencies.getValueAtPercentile(99));
        } finally {
            broker.delete(topic);
        }
    }

    Topic createTopic(MeasuredBroker broker) {
        long bytesPerMinute = 60L * perSecond * records.valueBytes() * Replicated.NODES;
        Topic topic = broker.createForLoad(name, partitions, bytesPerMinute);
        broker.configure(topic, configs);
        return topic;
    }

    /// Starts the clients on the load's topic, which must exist.
    StockTraffic startTraffic(MeasuredBroker broker) {
        return new StockTraffic(broker.clientSettings(), name, records, groups);
    }

    ClusterLoad withPartitions(int count) {
        return new ClusterLoad(name + "-" + count, records, perSecond, count, groups, configs);
    }
}
