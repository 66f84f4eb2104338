package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.StockTraffic;
import dev.odradek.benchmarks.load.StockTraffic.Latencies;
import dev.odradek.benchmarks.measure.ProcessClock;
import dev.odradek.benchmarks.measure.ProcessorTime;
import java.time.Duration;

/// A measurement of [StockTraffic] at a fixed rate.
///
/// @param used the CPU time of all nodes
/// @param clientSeconds the CPU time of the benchmark's own process
/// @param latencies those since the traffic was last drained
record TrafficWindow(
        long records,
        double seconds,
        ProcessorTime used,
        double clientSeconds,
        Latencies latencies) {
    private static final double DELAY_MAX = 1.1;

    /// @throws MeasurementRejectedException if the producer does not reach the rate
    static TrafficWindow measure(
            MeasuredBroker broker, StockTraffic traffic, double perSecond, Duration length)
            throws MeasurementRejectedException {
        ProcessorTime before = broker.cpuTime();
        double clientBefore = ProcessClock.ownSeconds();
        long start = System.nanoTime();
        long records = traffic.send(perSecond, length);
        long nanos = System.nanoTime() - start;
        ProcessorTime used = broker.cpuTime().minus(before);
        double clientSeconds = ProcessClock.ownSeconds() - clientBefore;
        Latencies latencies = traffic.drain();
        if (nanos > DELAY_MAX * length.toNanos()) {
            throw new MeasurementRejectedException(
                    "the Java producer did not keep up with its schedule");
        }
        return new TrafficWindow(records, nanos / 1e9, used, clientSeconds, latencies);
    }
}
