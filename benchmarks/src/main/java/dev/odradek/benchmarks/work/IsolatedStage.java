package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Node;
import java.util.List;
import java.util.Map;

/// A stage that runs each workload on its own fresh node, because the workloads leave a lot of
/// state behind.
public record IsolatedStage(String name, List<Workload> workloads) implements Stage {
    @Override
    public List<String> parts() {
        return workloads.stream().map(Workload::name).toList();
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        for (Workload workload : workloads) {
            progress.stepStarted(workload.name());
            try (Node node = peer.node("bench-" + peer.key() + "-" + workload.name(), Map.of())) {
                FirstRecord.of(peer, node, "first");
                try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                    broker.runWorkload(workload);
                }
            }
        }
    }
}
