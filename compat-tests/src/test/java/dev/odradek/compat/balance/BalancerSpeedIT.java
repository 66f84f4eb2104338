package dev.odradek.compat.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.abuse.Latencies;
import dev.odradek.compat.cold.PacedProducers;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.traffic.Bulk;
import dev.odradek.compat.traffic.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Measures how long the balancer takes to grow a cluster, drain a broker and rebuild a dead one,
/// and the producers' latency meanwhile. A Kafka cluster then makes the same reassignments,
/// throttled to the same rate.
///
/// `-Dodradek.balancer.mib` sets the size of the topic, and `-Dodradek.balancer.mib.per.second` the
/// rate. Kafka's throttle averages over a window of about ten seconds, so each step should take
/// longer than that.
@Tag("long")
@Tag("alone")
class BalancerSpeedIT {
    private static final long MIB = 1 << 20;
    private static final long BYTES = Integer.getInteger("odradek.balancer.mib", 100) * MIB;
    private static final long RATE =
            Integer.getInteger("odradek.balancer.mib.per.second", 10) * MIB;
    private static final Duration WARM_UP =
            Duration.ofSeconds(Integer.getInteger("odradek.balancer.warm.up.seconds", 10));
    private static final Bulk BACKLOG = new Bulk("moved", 24, BYTES / 10_000, 10_000, 0);
    private static final int PRODUCERS = 2;
    private static final int RECORDS_PER_SECOND = 500;
    private static final int RECORD_BYTES = 1_000;
    private static final int DRAINED = 2;
    private static final int KILLED = 3;
    private static final int DEAD_MS = 3_000;

    /// @param replicas the assignment after the step
    /// @param seconds from the start of the first reassignment to the end of the last
    /// @param idealSeconds the time that the rate allows for the broker that receives most, without
    ///   the allowance for writes
    private record Step(
            Map<TopicPartition, List<Integer>> replicas,
            double seconds,
            double idealSeconds,
            double copiedMib,
            Latencies latencies) {}

    @Test
    void comparesBalancerWithThrottledReassignments() {
        List<Step> balanced;
        try (var run = new Run(Kind.ODRADEK)) {
            balanced = run.balance();
        }
        List<Step> reassigned;
        try (var run = new Run(Kind.KAFKA)) {
            reassigned = run.repeat(balanced);
        }
        var figures =
                new Figures(
                        "%d MiB at %d MiB/s".formatted(BYTES / MIB, RATE / MIB),
                        "Ideal, s",
                        "Odradek, MiB",
                        "Odradek, s",
                        "Odradek, p99 ms",
                        "Kafka, MiB",
                        "Kafka, s",
                        "Kafka, p99 ms");
        List<String> names = List.of("at rest", "grow", "drain", "rebuild");
        for (int i = 0; i < names.size(); i++) {
            Step own = balanced.get(i);
            Step kafka = reassigned.get(i);
            assertThat(kafka.replicas()).as(names.get(i)).isEqualTo(own.replicas());
            figures.row(
                    names.get(i),
                    own.idealSeconds(),
                    own.copiedMib(),
                    own.seconds(),
                    own.latencies().quantileMs(0.99),
                    kafka.copiedMib(),
                    kafka.seconds(),
                    kafka.latencies().quantileMs(0.99));
        }
        figures.print();
    }

    /// One cluster under load.
    private static final class Run implements AutoCloseable {
        private final Cluster cluster;
        private final ClusterAdmin admin;

        /// A step's interval, in the numbers of the records that were due, and its results.
        private record Interval(
                int from,
                int to,
                Map<TopicPartition, List<Integer>> replicas,
                LongSummaryStatistics receivedBytes) {}

        private final List<Interval> intervals = new ArrayList<>();

        Run(Kind kind) {
            cluster =
                    Cluster.create("balancer-speed-" + kind, BalancerIT.THREE_AND_SPARE, Map.of())
                            .of(kind);
            cluster.members().forEach(member -> member.node().asShipped());
            admin = new ClusterAdmin(cluster.bootstrap());
        }

        List<Step> balance() {
            try (PacedProducers producers = start()) {
                BalancedCluster.enable(admin, "balance", RATE);
                cluster.members().getLast().start();
                measure(producers, () -> {});
                admin.setBalancer("mode", "heal");

                measure(producers, () -> admin.setBalancer("drain", DRAINED));
                assertThat(admin.placement().replicasOn(DRAINED)).isZero();

                admin.setBalancer("drain", "");
                admin.setBalancer("dead.ms", DEAD_MS);
                cluster.member(KILLED).kill();
                measure(producers, () -> {});
                assertThat(admin.placement().replicasOn(KILLED)).isZero();
                return finish(producers);
            }
        }

        List<Step> repeat(List<Step> steps) {
            try (PacedProducers producers = start()) {
                cluster.members().getLast().start();
                String rate = Long.toString(RATE);
                for (int id = 1; id <= cluster.members().size(); id++) {
                    admin.set(
                            new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id)),
                            Map.of(
                                    "leader.replication.throttled.rate",
                                    rate,
                                    "follower.replication.throttled.rate",
                                    rate));
                }
                measure(producers, () -> reassign(steps.get(1).replicas()));
                measure(producers, () -> reassign(steps.get(2).replicas()));

                cluster.member(KILLED).kill();
                Await.until("the dead broker is fenced", () -> !admin.placement().isInSync());
                Await.pauseMs(DEAD_MS);
                measure(producers, () -> reassign(steps.get(3).replicas()));
                return finish(producers);
            }
        }

        /// Throttles and reassigns as `kafka-reassign-partitions.sh --execute --throttle` does.
        private void reassign(Map<TopicPartition, List<Integer>> targets) {
            var leaders = new StringJoiner(",");
            var followers = new StringJoiner(",");
            Map<TopicPartition, List<Integer>> changed = new HashMap<>();
            admin.placement()
                    .replicas()
                    .forEach((partition, replicas) -> {
                        List<Integer> target = targets.getOrDefault(partition, replicas);
                        if (!target.equals(replicas)) {
                            changed.put(partition, target);
                            replicas.forEach(id -> leaders.add(partition.partition() + ":" + id));
                            target.stream()
                                    .filter(id -> !replicas.contains(id))
                                    .forEach(id -> followers.add(partition.partition() + ":" + id));
                        }
                    });
            admin.set(
                    new ConfigResource(ConfigResource.Type.TOPIC, BACKLOG.topic()),
                    Map.of(
                            "leader.replication.throttled.replicas", leaders.toString(),
                            "follower.replication.throttled.replicas", followers.toString()));
            admin.reassign(changed);
        }

        /// Starts the cluster and the producers, and measures them at rest after a warm-up.
        private PacedProducers start() {
            BalancedCluster.startWithoutSpare(cluster);
            admin.create(
                    BACKLOG.topic(),
                    BACKLOG.partitions(),
                    List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2)));
            BACKLOG.write(cluster.bootstrap(), 1);
            var replicas = admin.awaitPlacement("all replicas are in sync", _ -> true).replicas();
            var producers =
                    new PacedProducers(
                            cluster.bootstrap(),
                            BACKLOG.topic(),
                            PRODUCERS,
                            RECORDS_PER_SECOND,
                            RECORD_BYTES);
            Await.pauseMs(WARM_UP.toMillis());
            int from = producers.sent();
            Await.pauseMs(WARM_UP.toMillis() / 2);
            intervals.add(
                    new Interval(from, producers.sent(), replicas, new LongSummaryStatistics()));
            return producers;
        }

        /// Measures from the first reassignment to the last one before a quiet period.
        private void measure(PacedProducers producers, Runnable trigger) {
            trigger.run();
            Await.until("a reassignment starts", () -> !admin.reassignments().isEmpty());
            int from = producers.sent();
            int to = from;
            while (producers.sent() - to < BalancedCluster.QUIET.toSeconds() * RECORDS_PER_SECOND) {
                if (admin.reassignments().isEmpty()) {
                    Await.pauseMs(100);
                } else {
                    Await.until("the reassignments end", () -> admin.reassignments().isEmpty());
                    to = producers.sent();
                }
            }
            // The balancer does this by itself.
            new Topics(cluster.bootstrap()).electPreferredLeaders();
            var replicas = admin.awaitPlacement("all replicas are in sync", _ -> true).replicas();
            intervals.add(
                    new Interval(
                            from,
                            to,
                            replicas,
                            receivedBytes(intervals.getLast().replicas(), replicas)));
        }

        /// Summarizes the sizes of each broker's new replicas.
        private LongSummaryStatistics receivedBytes(
                Map<TopicPartition, List<Integer>> before,
                Map<TopicPartition, List<Integer>> after) {
            return after.values().stream()
                    .flatMap(List::stream)
                    .distinct()
                    .mapToLong(id ->
                            admin.sizes(id, BACKLOG.topic()).entrySet().stream()
                                    .filter(size ->
                                            !before.getOrDefault(size.getKey(), List.of())
                                                    .contains(id))
                                    .mapToLong(Map.Entry::getValue)
                                    .sum())
                    .summaryStatistics();
        }

        private List<Step> finish(PacedProducers producers) {
            producers.stop();
            assertThat(producers.latencies(0, producers.sent()).quantileMs(1))
                    .as("every record is acknowledged")
                    .isFinite();
            return intervals.stream()
                    .map(each ->
                            new Step(
                                    each.replicas(),
                                    (double) (each.to() - each.from()) / RECORDS_PER_SECOND,
                                    (double) Math.max(0, each.receivedBytes().getMax()) / RATE,
                                    (double) each.receivedBytes().getSum() / MIB,
                                    producers.latencies(each.from(), each.to())))
                    .toList();
        }

        @Override
        public void close() {
            admin.close();
            cluster.close();
            cluster.members().forEach(member -> Folders.deleteTree(member.node().dataDirectory()));
        }
    }
}
