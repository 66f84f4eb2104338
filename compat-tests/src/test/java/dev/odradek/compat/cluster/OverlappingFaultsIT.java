package dev.odradek.compat.cluster;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.ReplicaContent;
import dev.odradek.compat.harness.Requirement;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.link.DelayedNetwork;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Traffic;
import dev.odradek.compat.traffic.Writer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Pauses, kills and stops any of three nodes while partitions are reassigned and leaders elected.
/// Stock clients read every record that was acknowledged with `acks=all` once, and the replicas
/// hold the same bytes afterwards.
///
/// Use `-Dodradek.crash.minutes=30` for a longer run, and `-Dseed=` to repeat the faults.
/// `-Dodradek.crash.round.trip.ms=20` delays the packets between the nodes, which needs root.
@Tag("long")
class OverlappingFaultsIT {
    private static final Duration DURATION =
            Duration.ofMinutes(Integer.getInteger("odradek.crash.minutes", 1));
    private static final Duration ROUND_TRIP =
            Duration.ofMillis(Integer.getInteger("odradek.crash.round.trip.ms", 0));
    private static final long SEED = Long.getLong("seed", 1);
    private static final Traffic.Plan PLAN =
            new Traffic.Plan("overlapping", 6, 2, new Writer.Load(400, 1_000), 20);
    private static final int PAUSE_MS_MAX = 12_000;

    private enum Fault {
        KILL,
        KILL_SEVERAL,
        SHUT_DOWN,
        PAUSE,
        KILL_DURING_PAUSE
    }

    private final Random random = new Random(SEED);

    @Test
    void threeNodesLoseNothing() throws IOException {
        run("overlapping", Node.Kind.ODRADEK);
    }

    @Test
    void twoNodesBesideKafkaLoseNothing() throws IOException {
        run("overlapping-mixed", Node.Kind.KAFKA);
    }

    private void run(String name, Node.Kind third) throws IOException {
        if (ROUND_TRIP.isZero()) {
            run(name, third, port -> port);
            return;
        }
        DelayedNetwork.whyUnavailable().ifPresent(Requirement::notAllowed);
        try (var network = new DelayedNetwork()) {
            network.roundTrip(ROUND_TRIP);
            run(name + "-delayed", third, network::delayPort);
        }
    }

    private void run(String name, Node.Kind third, IntUnaryOperator advertisedPort)
            throws IOException {
        var counts = new EnumMap<Fault, Integer>(Fault.class);
        try (var cluster =
                Cluster.create(name, Shape.combined(3), _ -> Map.of(), advertisedPort)
                        .of(Node.Kind.ODRADEK, Node.Kind.ODRADEK, third)) {
            cluster.format().start();
            var topics = new Topics(cluster.bootstrap());
            try (var traffic = Traffic.start(cluster, PLAN, SEED)) {
                long start = System.nanoTime();
                while (System.nanoTime() - start < DURATION.toNanos()) {
                    reassign(topics, true);
                    topics.electPreferredLeaders();
                    traffic.pause(random.nextInt(300));
                    Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
                    counts.merge(fault, 1, Integer::sum);
                    inject(fault, shuffled(cluster.members()), traffic);
                    awaitRecovery(topics, traffic);
                    traffic.check("after " + counts + " with -Dseed=" + SEED);
                }
                reassign(topics, false);
                awaitRecovery(topics, traffic);
                traffic.finish().addTo(new Figures(counts + ", seed " + SEED, name)).print();
            }
            ReplicaContent.assertSame(cluster, PLAN.topic(), PLAN.partitions());
        }
    }

    /// Reorders all replicas. Even partitions keep theirs, because a new copy would hide a
    /// divergence.
    private void reassign(Topics topics, boolean mayDropReplicas) {
        var targets = new HashMap<TopicPartition, List<Integer>>();
        for (int index = 0; index < PLAN.partitions(); index++) {
            boolean drops = mayDropReplicas && index % 2 == 1 && random.nextBoolean();
            targets.put(
                    new TopicPartition(PLAN.topic(), index),
                    shuffled(List.of(1, 2, 3)).subList(0, drops ? 2 : 3));
        }
        topics.reassign(targets);
    }

    private void inject(Fault fault, List<Member> order, Traffic traffic) {
        Member first = order.getFirst();
        switch (fault) {
            case KILL, KILL_SEVERAL -> {
                List<Member> victims =
                        order.subList(0, fault == Fault.KILL ? 1 : random.nextInt(2, 4));
                for (Member victim : victims) {
                    victim.kill();
                    traffic.pause(random.nextInt(1_500));
                }
                shuffled(victims).forEach(Member::launch);
                victims.forEach(victim -> victim.node().awaitStarted());
            }
            case SHUT_DOWN -> first.stop().start();
            case PAUSE -> {
                first.pause();
                traffic.pause(random.nextInt(PAUSE_MS_MAX));
                first.resume();
            }
            case KILL_DURING_PAUSE -> {
                first.pause();
                traffic.pause(random.nextInt(PAUSE_MS_MAX));
                order.getLast().kill();
                first.resume();
                order.getLast().start();
            }
        }
    }

    private static void awaitRecovery(Topics topics, Traffic traffic) {
        traffic.awaitFlow();
        Await.until("the reassignments are complete", () -> !topics.isReassigning());
        traffic.awaitInSync();
    }

    private <T> List<T> shuffled(List<T> items) {
        var copy = new ArrayList<>(items);
        Collections.shuffle(copy, random);
        return copy;
    }
}
