package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.DiskFaults;
import dev.odradek.compat.harness.Node;
import java.time.Duration;
import java.util.Map;

/// Runs a workload on a node with slow flushes, as on a network volume.
///
/// @param delay the delay added to each flush; see [DiskFaults]
/// @param settings the node's settings
public record SlowFlushes(Workload load, Duration delay, Map<String, String> settings)
        implements Stage {
    @Override
    public String name() {
        return load.name();
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        progress.stepStarted(name());
        try (Node node = peer.node("bench-" + peer.key(), settings)) {
            var faults = DiskFaults.compile(node.directory().resolve("faults"));
            faults.applyTo(node);
            FirstRecord.of(peer, node, "first");
            faults.directory(node.dataDirectory()).delayFlushes(delay);
            try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                broker.runWorkload(load);
            }
        }
    }
}
