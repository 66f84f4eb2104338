package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.measure.BrokerProcess;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Measures the cost of idle partitions: creation, steady state, shutdown and startup.
///
/// @param counts the increasing number of partitions after each step; creation is timed for the
///   first step
public record IdlePartitions(String name, List<Integer> counts) implements Stage {
    private static final Duration SETTLE = Duration.ofSeconds(5);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(5);
    private static final int SCALED_MIN = 20;

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        progress.stepStarted(name);
        try (Node node = peer.node("bench-" + peer.key(), Map.of())) {
            FirstRecord.of(peer, node, "first");
            try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                MeasuredBroker.pause(SETTLE);
                double resident = broker.process().residentMib();
                int created = 0;
                for (int count : counts) {
                    int scaled = Math.toIntExact(pace.scaled(count, SCALED_MIN));
                    progress.stepStarted(name + " " + scaled);
                    createPartitions(broker, created, scaled);
                    created = scaled;
                    MeasuredBroker.pause(SETTLE);
                    describe(broker, count, scaled, resident);
                }
            }
            restart(peer, round, pace, findings, node);
        }
    }

    private void createPartitions(MeasuredBroker broker, int from, int to) {
        long start = System.nanoTime();
        broker.createIdle(from, to);
        if (from == 0) {
            broker.recordFigure(
                    name,
                    "create",
                    "creating the first " + to + " partitions",
                    FigureUnit.SECONDS,
                    (System.nanoTime() - start) / 1e9);
        }
    }

    /// @param count the unscaled number of partitions, as used in goals and figure names
    /// @param created the actual number of partitions
    private void describe(MeasuredBroker broker, int count, int created, double residentBefore) {
        BrokerProcess process = broker.process();
        String prefix = created + " partitions: ";
        String suffix = "-" + count;
        broker.recordFigure(
                name,
                "cpu" + suffix,
                prefix + "CPU",
                FigureUnit.PERCENT_OF_A_CORE,
                Idle.cpuPercent(broker, process));
        broker.recordFigure(
                name,
                "rss" + suffix,
                prefix + "resident set increase",
                FigureUnit.MIB,
                Math.max(0, process.residentMib() - residentBefore));
        broker.recordFigure(
                name, "files" + suffix, prefix + "open files", FigureUnit.COUNT, process.files());
        broker.recordFigure(
                name,
                "maps" + suffix,
                prefix + "memory mappings",
                FigureUnit.COUNT,
                process.maps());
    }

    private void restart(Peer peer, int round, Pace pace, Findings findings, Node node)
            throws MeasurementRejectedException {
        long stop = System.nanoTime();
        node.stop(STOP_TIMEOUT);
        double stopped = (System.nanoTime() - stop) / 1e9;
        var restarted = FirstRecord.of(peer, node, "first");
        try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
            String prefix = pace.scaled(counts.getLast(), SCALED_MIN) + " partitions: ";
            broker.recordFigure(
                    name, "stop", prefix + "clean shutdown", FigureUnit.SECONDS, stopped);
            broker.recordFigure(
                    name,
                    "start",
                    prefix + "startup, to the first acknowledged record",
                    FigureUnit.SECONDS,
                    restarted.wallSeconds());
            broker.recordFigure(
                    name,
                    "start-cpu",
                    prefix + "CPU during startup",
                    FigureUnit.CPU_SECONDS,
                    restarted.cpuSeconds());
        }
    }
}
