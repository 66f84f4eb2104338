package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.measure.BrokerProcess;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;

/// Measures a node that receives no requests.
///
/// @param settle the time to wait before measuring
public record Idle(String name, Duration settle) implements Work {

    @Override
    public void run(MeasuredBroker broker) {
        MeasuredBroker.pause(settle);
        var process = broker.process();
        broker.found(name, "cpu", "CPU", FigureUnit.PERCENT_OF_A_CORE, share(broker, process));
        broker.found(name, "rss", "resident set", FigureUnit.MIB, process.residentMib());
        broker.found(name, "pss", "proportional set", FigureUnit.MIB, process.proportionalMib());
        broker.found(name, "threads", "threads", FigureUnit.COUNT, process.threads());
        broker.found(name, "files", "open files", FigureUnit.COUNT, process.files());
        broker.found(name, "maps", "memory mappings", FigureUnit.COUNT, process.maps());
    }

    /// Returns the CPU usage of the process in percent of one core, excluding JIT compilation.
    static double share(MeasuredBroker broker, BrokerProcess process) {
        double before = process.processor().work();
        long start = System.nanoTime();
        MeasuredBroker.pause(broker.pace().idle());
        double seconds = (System.nanoTime() - start) / 1e9;
        return 100 * Math.max(0, process.processor().work() - before) / seconds;
    }
}
