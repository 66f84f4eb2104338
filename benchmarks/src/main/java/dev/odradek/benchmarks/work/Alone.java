package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Node;
import java.util.List;
import java.util.Map;

/// A stage that runs each workload on its own fresh node, because the workloads leave a lot of
/// state behind.
public record Alone(String name, List<Work> works) implements Stage {
    @Override
    public List<String> parts() {
        return works.stream().map(Work::name).toList();
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws RefusedException {
        for (Work work : works) {
            progress.doing(work.name());
            try (Node node = peer.node("bench-" + peer.key() + "-" + work.name(), Map.of())) {
                FirstRecord.of(peer, node, "first");
                try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                    broker.undergo(work);
                }
            }
        }
    }
}
