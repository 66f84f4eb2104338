package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.measure.BrokerProcess;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;

/// Measures a node that receives no requests.
///
/// @param settle the time to wait before measuring
public record Idle(String name, Duration settle) implements Workload {

    @Override
    public void run(MeasuredBroker broker) {
        MeasuredBroker.pause(settle);
        var process = broker.process();
        broker.recordFigure(
                name, "cpu", "CPU", FigureUnit.PERCENT_OF_A_CORE, cpuPercent(broker, process));
        broker.recordFigure(name, "rss", "resident set", FigureUnit.MIB, process.residentMib());
        broker.recordFigure(
                name, "pss", "proportional set", FigureUnit.MIB, process.proportionalMib());
        broker.recordFigure(name, "threads", "threads", FigureUnit.COUNT, process.threads());
        broker.recordFigure(name, "files", "open files", FigureUnit.COUNT, process.files());
        broker.recordFigure(name, "maps", "memory mappings", FigureUnit.COUNT, process.maps());
    }

    /// Returns the CPU usage of the process in percent of one core, excluding JIT compilation.
    static double cpuPercent(MeasuredBroker broker, BrokerProcess process) {
        double before = process.cpuTime().work();
        long start = System.nanoTime();
        MeasuredBroker.pause(broker.pace().idle());
        double seconds = (System.nanoTime() - start) / 1e9;
        return 100 * Math.max(0, process.cpuTime().work() - before) / seconds;
    }
}
