package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.RecordShape;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.link.DelayedNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Runs loads on three combined nodes whose packets to each other are delayed. Clients have no
/// delay.
///
/// @param loads the loads, in run order
public record DelayedCluster(String name, List<Load> loads) implements Stage {
    /// The number of samples that a load records for each figure.
    static final int SAMPLES = 3;

    /// Deleted topics must not be written back during the next load.
    private static final Map<String, String> SETTINGS =
            Map.of("log.segment.delete.delay.ms", "100", "log.initial.task.delay.ms", "100");

    private static final long WARM_UP_BYTES = 200_000_000;

    /// A load that sets the round trip and then creates its own topics. Followers thus open new
    /// connections, which have no estimates from another delay.
    public interface Load {
        String name();

        void run(MeasuredBroker broker, DelayedNetwork network) throws MeasurementRejectedException;
    }

    @Override
    public List<String> parts() {
        return loads.stream().map(Load::name).toList();
    }

    @Override
    public Optional<Stage> subset(Predicate<String> isSelected) {
        List<Load> some = loads.stream().filter(load -> isSelected.test(load.name())).toList();
        return some.isEmpty() ? Optional.empty() : Optional.of(new DelayedCluster(name, some));
    }

    @Override
    public boolean warmsUpClients() {
        return true;
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        Optional<String> obstacle = DelayedNetwork.whyUnavailable();
        if (obstacle.isPresent()) {
            System.err.printf("%nSkipping %s: %s%n", name, obstacle.get());
            return;
        }
        progress.stepStarted(name + ": start");
        try (var network = new DelayedNetwork();
                var cluster =
                        peer.cluster(
                                "bench-" + peer.key(),
                                Shape.combined(Replicated.NODES),
                                SETTINGS,
                                network::delayPort);
                var broker = new MeasuredBroker(peer, round, pace, findings, cluster.start())) {
            progress.stepStarted(name + ": warm-up");
            network.roundTrip(Duration.ofMillis(1));
            warmUp(broker);
            for (Load load : loads) {
                progress.stepStarted(load.name());
                try {
                    load.run(broker, network);
                } catch (MeasurementRejectedException | RuntimeException | AssertionError e) {
                    broker.reject(load.name(), e);
                }
            }
        }
    }

    /// Sends large batches, with the leader that the loads will have.
    private static void warmUp(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.create("warm-up", 1);
        var large = new Producers(RecordShape.plain(1024, 63), 8, Producers.ALL);
        var _ = TopicFiller.fill(broker, topic, large, broker.pace().scaled(WARM_UP_BYTES, 0));
        broker.delete(topic);
    }
}
