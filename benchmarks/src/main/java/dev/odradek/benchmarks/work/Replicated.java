package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.link.Links;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Runs workloads on three combined broker and controller nodes, with replication factor 3 and a
/// minimum ISR of 2. CPU time is summed over all nodes.
///
/// @param workloads the workloads, in run order
/// @param delay the one-way delay added between nodes; zero connects them directly
public record Replicated(String name, List<Workload> workloads, Duration delay) implements Stage {
    static final int NODES = 3;

    @Override
    public List<String> parts() {
        return workloads.stream().flatMap(work -> work.parts().stream()).toList();
    }

    @Override
    public Optional<Stage> subset(Predicate<String> isSelected) {
        return Workload.select(workloads, isSelected)
                .map(some -> new Replicated(name, some, delay));
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        try (var links = new Links();
                var cluster =
                        peer.cluster(
                                "bench-" + peer.key(),
                                Shape.combined(NODES),
                                Map.of(),
                                delay.isZero() ? port -> port : links::proxyTo)) {
            links.join(cluster);
            progress.stepStarted(name + ": start");
            cluster.start();
            links.delay(delay);
            try (var broker = new MeasuredBroker(peer, round, pace, findings, cluster)) {
                for (Workload work : workloads) {
                    progress.stepStarted(work.name());
                    broker.runWorkload(work);
                    broker.recordFigure(
                            work.name(),
                            "rss",
                            "resident set of all nodes afterwards",
                            FigureUnit.MIB,
                            broker.residentMib());
                }
            }
        }
    }
}
