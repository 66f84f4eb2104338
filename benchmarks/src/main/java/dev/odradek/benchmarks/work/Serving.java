package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Runs workloads on a single fresh node, and also measures its cold start and shutdown.
///
/// @param workloads the workloads, in run order
public record Serving(List<Workload> workloads) implements Stage {
    private static final String START = "cold-start";
    private static final String STOP = "stop";

    @Override
    public String name() {
        return "serving";
    }

    @Override
    public List<String> parts() {
        List<String> parts = new ArrayList<>(List.of(name(), START, STOP));
        workloads.forEach(work -> parts.add(work.name()));
        return parts;
    }

    @Override
    public Optional<Stage> subset(Predicate<String> isSelected) {
        return Workload.select(workloads, isSelected).map(Serving::new);
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        progress.stepStarted(START);
        try (Node node = peer.node("bench-" + peer.key(), Map.of())) {
            var first = FirstRecord.of(peer, node, "first");
            try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                broker.recordFigure(
                        START,
                        "wall",
                        "time to the first acknowledged record",
                        FigureUnit.SECONDS,
                        first.wallSeconds());
                broker.recordFigure(
                        START,
                        "cpu",
                        "CPU during startup",
                        FigureUnit.CPU_SECONDS,
                        first.cpuSeconds());
                for (Workload work : workloads) {
                    progress.stepStarted(work.name());
                    broker.runWorkload(work);
                }
                progress.stepStarted(STOP);
                long start = System.nanoTime();
                node.stop();
                double seconds = (System.nanoTime() - start) / 1e9;
                // The tuned peer has run fewer workloads, so its shutdown is not comparable.
                if (!peer.isTuned()) {
                    broker.recordFigure(
                            STOP,
                            "wall",
                            "clean shutdown after all workloads",
                            FigureUnit.SECONDS,
                            seconds);
                }
            }
        }
    }
}
