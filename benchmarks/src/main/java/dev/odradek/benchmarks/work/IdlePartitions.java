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
    private static final Duration STOP = Duration.ofMinutes(5);
    private static final int SCALED_MIN = 20;

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws RefusedException {
        progress.doing(name);
        try (Node node = peer.node("bench-" + peer.key(), Map.of())) {
            FirstRecord.of(peer, node, "first");
            try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                MeasuredBroker.pause(SETTLE);
                double resident = broker.process().residentMib();
                int made = 0;
                for (int count : counts) {
                    int scaled = Math.toIntExact(pace.scaled(count, SCALED_MIN));
                    progress.doing(name + " " + scaled);
                    make(broker, made, scaled);
                    made = scaled;
                    MeasuredBroker.pause(SETTLE);
                    describe(broker, count, scaled, resident);
                }
            }
            restart(peer, round, pace, findings, node);
        }
    }

    private void make(MeasuredBroker broker, int from, int to) {
        long start = System.nanoTime();
        broker.createIdle(from, to);
        if (from == 0) {
            broker.found(
                    name,
                    "create",
                    "creating the first " + to + " partitions",
                    FigureUnit.SECONDS,
                    (System.nanoTime() - start) / 1e9);
        }
    }

    /// @param count the unscaled number of partitions, as used in goals and figure names
    /// @param made the actual number of partitions
    private void describe(MeasuredBroker broker, int count, int made, double residentBefore) {
        BrokerProcess process = broker.process();
        String of = made + " partitions: ";
        String suffix = "-" + count;
        broker.found(
                name,
                "cpu" + suffix,
                of + "CPU",
                FigureUnit.PERCENT_OF_A_CORE,
                Idle.share(broker, process));
        broker.found(
                name,
                "rss" + suffix,
                of + "resident set increase",
                FigureUnit.MIB,
                Math.max(0, process.residentMib() - residentBefore));
        broker.found(name, "files" + suffix, of + "open files", FigureUnit.COUNT, process.files());
        broker.found(name, "maps" + suffix, of + "memory mappings", FigureUnit.COUNT, process.maps());
    }

    private void restart(Peer peer, int round, Pace pace, Findings findings, Node node)
            throws RefusedException {
        long stop = System.nanoTime();
        node.stop(STOP);
        double stopped = (System.nanoTime() - stop) / 1e9;
        var again = FirstRecord.of(peer, node, "first");
        try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
            String of = pace.scaled(counts.getLast(), SCALED_MIN) + " partitions: ";
            broker.found(name, "stop", of + "clean shutdown", FigureUnit.SECONDS, stopped);
            broker.found(
                    name,
                    "start",
                    of + "startup, to the first acknowledged record",
                    FigureUnit.SECONDS,
                    again.wallSeconds());
            broker.found(
                    name,
                    "start-cpu",
                    of + "CPU during startup",
                    FigureUnit.CPU_SECONDS,
                    again.cpuSeconds());
        }
    }
}
