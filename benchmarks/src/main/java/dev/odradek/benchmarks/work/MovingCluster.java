package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.Shape.Role;
import dev.odradek.compat.traffic.Bulk;
import dev.odradek.compat.traffic.ClusterAdmin;
import dev.odradek.compat.traffic.Latencies;
import dev.odradek.compat.traffic.TimedLoad;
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

/// The cluster of [BalancerMoves]: three nodes and a spare broker, whose replicas move under load.
final class MovingCluster implements AutoCloseable {
    private static final Shape SHAPE =
            new Shape(
                    List.of(Role.COMBINED, Role.COMBINED, Role.COMBINED, Role.BROKER),
                    Shape.Voters.DYNAMIC);
    private static final long MIB = 1 << 20;
    private static final long RATE = 10 * MIB;

    /// Kafka's throttle averages over about ten seconds, so each step should take longer than that.
    private static final long BYTES = 400 * MIB;

    private static final Duration WARM_UP = Duration.ofSeconds(10);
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
    record Step(
            Map<TopicPartition, List<Integer>> replicas,
            double seconds,
            double idealSeconds,
            double copiedMib,
            Latencies latencies) {}

    private final Bulk backlog;
    private final Cluster cluster;
    private final ClusterAdmin admin;

    /// A step's interval, in the numbers of the records that were due, and its results.
    private record Interval(
            int from,
            int to,
            Map<TopicPartition, List<Integer>> replicas,
            LongSummaryStatistics receivedBytes) {}

    private final List<Interval> intervals = new ArrayList<>();

    MovingCluster(Peer peer, Pace pace) {
        backlog = new Bulk("moved", 24, pace.scaled(BYTES, BYTES / 4) / 10_000, 10_000, 0);
        cluster = peer.cluster("bench-" + peer.key(), SHAPE, Map.of(), port -> port);
        admin = new ClusterAdmin(cluster.bootstrap());
    }

    List<Step> balance() throws MeasurementRejectedException {
        try (TimedLoad producers = start()) {
            admin.enableBalancer("balance", RATE);
            cluster.members().getLast().start();
            measure(producers, () -> {});
            admin.setBalancer("mode", "heal");

            measure(producers, () -> admin.setBalancer("drain", DRAINED));
            checkEmpty(DRAINED);

            admin.setBalancer("drain", "");
            admin.setBalancer("dead.ms", DEAD_MS);
            cluster.member(KILLED).kill();
            measure(producers, () -> {});
            checkEmpty(KILLED);
            return finish(producers);
        }
    }

    List<Step> repeat(List<Step> steps) throws MeasurementRejectedException {
        try (TimedLoad producers = start()) {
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
            repeat(producers, steps.get(1));
            repeat(producers, steps.get(2));

            cluster.member(KILLED).kill();
            Await.until("the dead broker is fenced", () -> !admin.placement().isInSync());
            Await.pauseMs(DEAD_MS);
            repeat(producers, steps.get(3));
            return finish(producers);
        }
    }

    private void repeat(TimedLoad producers, Step step) throws MeasurementRejectedException {
        measure(producers, () -> reassign(step.replicas()));
        if (!intervals.getLast().replicas().equals(step.replicas())) {
            throw new MeasurementRejectedException("the assignment differs from the balancer's");
        }
    }

    private void checkEmpty(int brokerId) throws MeasurementRejectedException {
        if (admin.placement().replicasOn(brokerId) > 0) {
            throw new MeasurementRejectedException("broker " + brokerId + " still has replicas");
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
                new ConfigResource(ConfigResource.Type.TOPIC, backlog.topic()),
                Map.of(
                        "leader.replication.throttled.replicas", leaders.toString(),
                        "follower.replication.throttled.replicas", followers.toString()));
        admin.reassign(changed);
    }

    /// Starts the cluster and the producers, and measures them at rest after a warm-up.
    private TimedLoad start() {
        List<Member> initial = cluster.members().subList(0, cluster.members().size() - 1);
        initial.forEach(Member::launch);
        initial.forEach(member -> member.node().awaitStarted());
        admin.create(
                backlog.topic(),
                backlog.partitions(),
                List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2)));
        backlog.write(cluster.bootstrap(), 1);
        var replicas = admin.awaitPlacement("all replicas are in sync", _ -> true).replicas();
        var plan =
                new TimedLoad.Plan(
                        backlog.topic(),
                        backlog.partitions(),
                        PRODUCERS,
                        RECORDS_PER_SECOND,
                        RECORD_BYTES);
        var producers = new TimedLoad(Clients.of(cluster.bootstrap()), plan);
        Await.pauseMs(WARM_UP.toMillis());
        int from = producers.sent();
        Await.pauseMs(WARM_UP.toMillis() / 2);
        intervals.add(new Interval(from, producers.sent(), replicas, new LongSummaryStatistics()));
        return producers;
    }

    /// Measures from the first reassignment to the last one before a quiet period.
    private void measure(TimedLoad producers, Runnable trigger) {
        trigger.run();
        Await.until("a reassignment starts", () -> !admin.reassignments().isEmpty());
        int from = producers.sent();
        int to = from;
        long quietSinceNanos = System.nanoTime();
        while (System.nanoTime() - quietSinceNanos < ClusterAdmin.QUIET.toNanos()) {
            if (admin.reassignments().isEmpty()) {
                Await.pauseMs(100);
            } else {
                Await.until("the reassignments end", () -> admin.reassignments().isEmpty());
                to = producers.sent();
                quietSinceNanos = System.nanoTime();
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
            Map<TopicPartition, List<Integer>> before, Map<TopicPartition, List<Integer>> after) {
        return after.values().stream()
                .flatMap(List::stream)
                .distinct()
                .mapToLong(id ->
                        admin.sizes(id, backlog.topic()).entrySet().stream()
                                .filter(size ->
                                        !before.getOrDefault(size.getKey(), List.of()).contains(id))
                                .mapToLong(Map.Entry::getValue)
                                .sum())
                .summaryStatistics();
    }

    private List<Step> finish(TimedLoad producers) {
        producers.finish();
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
