package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.StockTraffic;
import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;

/// Measures what a node that has just started spends on the first gigabyte of a load, including JIT
/// compilation.
public record FirstGigabyte(ClusterLoad load) implements Workload {
    @Override
    public String name() {
        return load.name();
    }

    @Override
    public void run(MeasuredBroker broker) {
        var _ = broker.createForLoad(name(), load.partitions());
        double bytesPerSecond = (double) load.perSecond() * load.records().valueBytes();
        var length = Duration.ofMillis(broker.pace().scaled(Math.round(1e12 / bytesPerSecond), 1));
        ProcessorTime before = broker.cpuTime();
        try (var traffic =
                new StockTraffic(broker.clientSettings(), name(), load.records(), load.groups())) {
            double gigabytes =
                    traffic.send(load.perSecond(), length) * load.records().valueBytes() / 1e9;
            var _ = traffic.drain();
            ProcessorTime used = broker.cpuTime().minus(before);
            FigureUnit unit = FigureUnit.CPU_SECONDS_PER_GB;
            broker.recordFigure(
                    name(), "cpu", "CPU, including JIT", unit, used.total() / gigabytes);
            broker.recordDetail(
                    name(), "jit", "of which JIT compilation", unit, used.compilers() / gigabytes);
        }
    }
}
