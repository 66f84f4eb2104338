package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.LoadLoop;
import dev.odradek.benchmarks.load.OpenLoop;
import dev.odradek.benchmarks.load.ProduceClient;
import dev.odradek.benchmarks.load.Tally;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.DiskFaults;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/// One of a node's two log directories stalls while producers write to both. Measures the latency
/// of the producers on the healthy directory, before and during the stall. The metadata log has a
/// separate directory.
///
/// @param producers the producers that write to the healthy directory
/// @param requestsPerSecond their total request rate
public record StalledDisk(String name, Producers producers, int requestsPerSecond, Duration stall)
        implements Stage {
    private static final int PARTITIONS = 8;
    // Each connection blocks one of Kafka's eight request handlers, leaving four for the other
    // disk.
    private static final int STALLED_CONNECTIONS = 4;
    private static final int STALLED_REQUESTS_PER_SECOND = 100;
    private static final Duration STALL_MIN = Duration.ofSeconds(4);
    // Fencing removes a partition's leader, and unfencing elects it again.
    private static final double EPOCHS_PER_FENCING = 2;

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        progress.stepStarted(name);
        String folder = "bench-" + peer.key();
        Path home = Home.work().resolve(folder);
        Map<String, String> settings =
                Map.of(
                        "log.dirs",
                        home.resolve("healthy") + "," + home.resolve("stalling"),
                        "metadata.log.dir",
                        home.resolve("metadata").toString());
        try (Node node = peer.node(folder, settings)) {
            var faults = DiskFaults.compile(home.resolve("faults"));
            faults.applyTo(node);
            FirstRecord.of(peer, node, "first");
            try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                measure(
                        broker,
                        home.resolve("healthy"),
                        faults.directory(home.resolve("stalling")));
            }
        }
    }

    private void measure(MeasuredBroker broker, Path healthy, DiskFaults.Directory stalling)
            throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(name, PARTITIONS);
        Duration length = broker.pace().scaled(stall, STALL_MIN);
        int epochBefore = broker.leaderEpoch(topic);
        var normal = new Tally();
        var duringStall = new Tally();
        var blocked = new Tally();
        try (var loop = LoadLoop.realtime()) {
            List<Integer> served = partitionsIn(healthy, topic);
            List<ProduceClient> first = producers.connect(loop, normal, topic, served);
            List<ProduceClient> second = producers.connect(loop, duringStall, topic, served);
            List<ProduceClient> victims =
                    new Producers(producers.shape(), STALLED_CONNECTIONS, producers.acks())
                            .connect(loop, blocked, topic, partitionsIn(stalling.path(), topic));
            var normalMeter = new LoadMeter(broker, loop, normal);
            var stallMeter = new LoadMeter(broker, loop, duringStall);
            normalMeter.warmUpJit(first);
            stallMeter.warmUpJit(second);
            try (var _ = new OpenLoop(victims, STALLED_REQUESTS_PER_SECOND)) {
                try (var _ = new OpenLoop(first, requestsPerSecond)) {
                    MeasuredBroker.pause(broker.pace().warmUp());
                    record(normal, length.dividedBy(2));
                }
                normalMeter.finish();
                try (var _ = new OpenLoop(second, requestsPerSecond)) {
                    stall(stalling, length, duringStall, blocked);
                }
                stallMeter.finish();
            }
        }
        report(broker, normal.latencies(), duringStall.latencies());
        double fenced = Math.ceil((broker.leaderEpoch(topic) - epochBefore) / EPOCHS_PER_FENCING);
        broker.recordDetail(name, "fenced", "times fenced", FigureUnit.COUNT, fenced);
    }

    /// Unlike [LoadMeter], tolerates a broker that does not keep up, because that is a valid result
    /// here.
    private static void record(Tally latencies, Duration length) {
        latencies.openWindow(System.nanoTime());
        MeasuredBroker.pause(length);
        latencies.closeWindow(System.nanoTime());
    }

    private static void stall(
            DiskFaults.Directory directory, Duration length, Tally healthy, Tally blocked)
            throws MeasurementRejectedException {
        long sentBefore = blocked.counts().sent();
        directory.stall();
        record(healthy, length);
        long completed = blocked.counts().completed() - sentBefore;
        directory.resume();
        if (completed > STALLED_REQUESTS_PER_SECOND) {
            throw new MeasurementRejectedException(
                    completed + " writes to the stalled directory succeeded");
        }
    }

    private void report(MeasuredBroker broker, Histogram normal, Histogram duringStall) {
        double normalNanos = normal.getValueAtPercentile(99);
        broker.recordFigure(
                name,
                "p99-normal",
                "healthy disk p99 before the stall",
                FigureUnit.MILLIS,
                normalNanos / 1e6);
        CommonFigures.latencies(broker, name, "healthy disk during the stall", duringStall);
        broker.recordDetail(
                name,
                "p99-factor",
                "p99 during the stall relative to p99 before",
                FigureUnit.FACTOR,
                duringStall.getValueAtPercentile(99) / normalNanos);
    }

    private static List<Integer> partitionsIn(Path directory, Topic topic)
            throws MeasurementRejectedException {
        List<Integer> found =
                MeasuredBroker.partitions(topic).stream()
                        .filter(partition ->
                                Files.exists(directory.resolve(topic.name() + "-" + partition)))
                        .toList();
        if (found.isEmpty()) {
            throw new MeasurementRejectedException(
                    "no partition of " + topic.name() + " is in " + directory);
        }
        return found;
    }
}
