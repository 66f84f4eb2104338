package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Figure;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.result.Sample;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Shape;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Measures controller failover with three controllers and a large metadata image: the time from
/// signaling the active controller until its successor creates a topic. The partitions are assigned
/// to a [FakeBroker], so they have no logs on disk.
///
/// @param partitions the number of partitions before scaling
public record ControllerChange(String name, int partitions) implements Stage {
    private static final int CONTROLLERS = 3;
    private static final int TOPIC_PARTITIONS = 1000;
    private static final Duration SETTLE = Duration.ofSeconds(5);
    private static final Map<String, String> SETTINGS =
            Map.of(
                    // The fake broker sends only one heartbeat.
                    "broker.session.timeout.ms", "3600000",
                    "default.replication.factor", "1",
                    "min.insync.replicas", "1",
                    "offsets.topic.replication.factor", "1",
                    "transaction.state.log.replication.factor", "1",
                    "transaction.state.log.min.isr", "1",
                    "share.coordinator.state.topic.replication.factor", "1",
                    "share.coordinator.state.topic.min.isr", "1");

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        int count = Math.toIntExact(pace.scaled(partitions, TOPIC_PARTITIONS));
        progress.stepStarted(name + " with " + count + " partitions");
        try (var cluster =
                peer.cluster(
                        "bench-" + peer.key(),
                        Shape.apart(CONTROLLERS, 0),
                        SETTINGS,
                        port -> port)) {
            cluster.start();
            List<Member> members = cluster.members();
            Member first = ActiveControllerProbe.await(members, "none", 0).controller();
            try (var _ = FakeBroker.register(first.controllerPort())) {
                for (int created = 0; created < count; created += TOPIC_PARTITIONS) {
                    ActiveControllerProbe.await(
                            List.of(first), "idle-" + created, TOPIC_PARTITIONS);
                }
                double stopped = failOver(members, first, Member::stop, "stopped");
                findings.add(sample(peer, round, "stopped", "after a clean shutdown", stopped));
                first.start();
                Member second = ActiveControllerProbe.await(members, "between", 1).controller();
                double killed = failOver(members, second, Member::kill, "killed");
                findings.add(sample(peer, round, "killed", "after kill -9", killed));
            }
        } catch (IOException e) {
            throw new MeasurementRejectedException(e.toString());
        }
    }

    private Sample sample(Peer peer, int round, String figure, String title, double seconds) {
        return new Sample(
                new Figure(name, figure, "controller failover " + title, FigureUnit.SECONDS),
                peer.key(),
                round,
                seconds);
    }

    /// Stops the active controller.
    ///
    /// @return the seconds until another controller has created a topic
    private static double failOver(
            List<Member> members, Member active, Consumer<Member> end, String topic)
            throws MeasurementRejectedException {
        MeasuredBroker.pause(SETTLE);
        List<Member> others = members.stream().filter(member -> member != active).toList();
        long start = System.nanoTime();
        Thread ending = Thread.ofPlatform().name("end").start(() -> end.accept(active));
        ActiveControllerProbe decision = ActiveControllerProbe.await(others, topic, 1);
        try {
            ending.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return (decision.nanoTime() - start) / 1e9;
    }
}
