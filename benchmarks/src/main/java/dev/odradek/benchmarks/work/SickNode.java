package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.NumberedTraffic;
import dev.odradek.benchmarks.load.RecordFates;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.link.Links;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

/// Measures what a fault of one of three combined nodes costs the [NumberedTraffic] of Java and
/// librdkafka clients. Each library has a topic with one partition.
///
/// The pause is the longest time from the sending of an `acks=all` record until its consumer has
/// it. Lost `acks=1` records are given as the time in which that many are sent.
///
/// @param length the time for which the fault lasts, which also bounds the pause
public record SickNode(String name, NodeFault fault, Victim victim, Duration length)
        implements Stage {
    private static final int NODES = 3;
    private static final Duration WARM_UP = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /// The added latency of a slow follower is measured from this time after its fault began.
    private static final Duration ADAPTED = Duration.ofSeconds(10);

    /// The role of the node that has the fault.
    public enum Victim {
        LEADER,
        /// The leader, which is also the active controller.
        CONTROLLER,
        FOLLOWER
    }

    /// The [System#nanoTime] at which the healthy cluster is warm, and the fault begins and ends.
    private record Times(long warm, long fault, long end) {}

    @Override
    public boolean warmsUpClients() {
        return true;
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        progress.stepStarted(name);
        try (var links = new Links();
                Cluster cluster =
                        peer.cluster(
                                "bench-" + peer.key(),
                                Shape.combined(NODES),
                                Map.of(),
                                fault.needsLinks() ? links::proxyTo : port -> port)) {
            links.join(cluster);
            List<NumberedTraffic> traffic = new ArrayList<>();
            try (var broker = new MeasuredBroker(peer, round, pace, findings, cluster.start())) {
                int controller =
                        ActiveControllerProbe.await(cluster.members(), "none", 0).controller().id();
                int sick = victim == Victim.CONTROLLER ? controller : after(controller);
                int leader = victim == Victim.FOLLOWER ? after(sick) : sick;
                traffic.add(
                        NumberedTraffic.ofJava(
                                cluster.bootstrap(), create(broker, "java", leader)));
                if (NumberedTraffic.hasLibrdkafka()) {
                    traffic.add(
                            NumberedTraffic.ofLibrdkafka(
                                    cluster.bootstrap(), create(broker, "librdkafka", leader)));
                } else {
                    System.err.printf(
                            "%n%s omits librdkafka: install python3-confluent-kafka%n", name);
                }
                Times times = strike(traffic, cluster.member(sick), links);
                for (NumberedTraffic each : traffic) {
                    recordFigures(broker, each, times);
                }
            } finally {
                traffic.forEach(NumberedTraffic::close);
            }
        }
    }

    private static int after(int nodeId) {
        return nodeId % NODES + 1;
    }

    private static String create(MeasuredBroker broker, String topic, int leader) {
        var replicas = Map.of(0, List.of(leader, after(leader), after(after(leader))));
        MeasuredBroker.get(
                broker.admin().createTopics(List.of(new NewTopic(topic, replicas))).all());
        return topic;
    }

    private Times strike(List<NumberedTraffic> traffic, Member sick, Links links) {
        awaitConsumers(traffic);
        MeasuredBroker.pause(WARM_UP.dividedBy(2));
        long warmNanos = System.nanoTime();
        MeasuredBroker.pause(WARM_UP.dividedBy(2));
        long faultNanos = System.nanoTime();
        fault.begin(sick, links);
        MeasuredBroker.pause(length);
        long endNanos = System.nanoTime();
        fault.end(sick, links);
        awaitConsumers(traffic);
        return new Times(warmNanos, faultNanos, endNanos);
    }

    /// Waits until each record that was sent so far is received, has failed, or is lost. A record
    /// is lost if a consumer has passed it, and has one that was sent after its acknowledgement.
    private static void awaitConsumers(List<NumberedTraffic> traffic) {
        long nowNanos = System.nanoTime();
        Await.Wait wait = Await.within(TIMEOUT);
        for (NumberedTraffic each : traffic) {
            for (RecordFates fates : List.of(each.acksAll(), each.acksOne())) {
                wait.until(
                        "the results of " + each.library(), () -> fates.hasResultsBefore(nowNanos));
                long laterNanos = System.nanoTime();
                wait.until(
                        "new records at the consumer of " + each.library(),
                        () -> fates.latencies(laterNanos, Long.MAX_VALUE).length > 0);
            }
        }
    }

    private void recordFigures(MeasuredBroker broker, NumberedTraffic traffic, Times times)
            throws MeasurementRejectedException {
        RecordFates safe = traffic.acksAll();
        long missing = safe.missing(times.warm, times.end);
        long failed = safe.failed(times.warm, times.end);
        if (missing + failed > 0) {
            throw new MeasurementRejectedException(
                    "%d records of %s with acks=all are lost, and %d have failed"
                            .formatted(missing, traffic.library(), failed));
        }
        String key = traffic.library().toLowerCase(Locale.ROOT);
        long[] latencies = safe.latencies(times.warm, times.end);
        double pause = latencies[latencies.length - 1] / 1e9;
        broker.recordFigure(
                name,
                key + "-pause",
                traffic.library() + ": longest pause",
                FigureUnit.SECONDS,
                pause);
        if (victim != Victim.FOLLOWER) {
            long lost = traffic.acksOne().missing(times.warm, times.end);
            double seconds = (double) lost * NumberedTraffic.INTERVAL.toMillis() / 1e3;
            broker.recordDetail(
                    name,
                    key + "-lost",
                    traffic.library() + ": acks=1 records lost",
                    FigureUnit.SECONDS,
                    seconds);
        }
        if (fault == NodeFault.SLOW) {
            double addedMs =
                    medianMs(safe.latencies(times.fault + ADAPTED.toNanos(), times.end))
                            - medianMs(safe.latencies(times.warm, times.fault));
            broker.recordDetail(
                    name,
                    key + "-added",
                    traffic.library() + ": added median latency after 10 s",
                    FigureUnit.MILLIS,
                    Math.max(0, addedMs));
        }
    }

    private static double medianMs(long[] sortedNanos) {
        return sortedNanos[sortedNanos.length / 2] / 1e6;
    }
}
