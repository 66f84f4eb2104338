package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Node;
import java.util.List;
import java.util.Map;

/// Runs the share group workloads on one node.
///
/// @param workloads the workloads, in run order
public record ShareGroups(String name, List<ShareConsumers> workloads) implements Stage {
    @Override
    public List<String> parts() {
        return workloads.stream().map(Workload::name).toList();
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress) {
        try (Node node = peer.node("bench-" + peer.key(), Map.of())) {
            progress.stepStarted(name + ": start");
            node.start(peer.kind());
            try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                for (Workload work : workloads) {
                    progress.stepStarted(work.name());
                    broker.runWorkload(work);
                }
            }
        }
    }
}
