package dev.odradek.compat.cluster;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.NodeFault;
import dev.odradek.compat.traffic.Silences;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Traffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// In each round, a random one of three nodes is killed, paused or shut down, while long-lived
/// stock producers and consumers use a topic with three replicas and a minimum ISR of two. No
/// acknowledged record is lost, duplicated or reordered. The time without acknowledgments is
/// reported by fault and by node role.
///
/// Use `-Dodradek.crash.rounds=100` for more rounds, `-Dseed=` to repeat a run, and
/// `-Dodradek.compat.kind=KAFKA` to run the same test against Apache Kafka.
@Tag("smoke")
class FailoverIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final int ROUNDS = Integer.getInteger("odradek.crash.rounds", 3);
    private static final long SEED = Long.getLong("seed", 1);
    private static final int MAX_EXTRA_PAUSE_MS = 1_000;

    private final Random random = new Random(SEED);

    /// One fault on one node, from its injection until all replicas were in sync again, in nano
    /// time.
    private record Round(NodeFault harm, boolean activeController, long from, long until) {}

    @Test
    void acknowledgedRecordsSurviveFailureOfAnyNode() {
        System.out.println("failover of " + KIND + " with -Dseed=" + SEED);
        List<Round> rounds = new ArrayList<>();
        try (var cluster = Cluster.create("failover", Shape.combined(3), Map.of()).of(KIND)) {
            cluster.format().start();
            try (var traffic = Traffic.start(cluster, Traffic.Plan.usual("failover"), SEED)) {
                for (int number = 0; number < ROUNDS; number++) {
                    NodeFault harm = NodeFault.values()[number % NodeFault.values().length];
                    rounds.add(round(harm, cluster, traffic));
                    traffic.check("after round " + (number + 1) + ", " + rounds.getLast());
                }
                report(rounds, traffic.finish());
            }
        }
    }

    private Round round(NodeFault harm, Cluster cluster, Traffic traffic) {
        Member victim = cluster.member(1 + random.nextInt(cluster.members().size()));
        traffic.pause(random.nextInt(MAX_EXTRA_PAUSE_MS));
        boolean active = new Topics(cluster.bootstrap()).activeController() == victim.id();
        long from = System.nanoTime();
        harm.inject(victim, traffic);
        traffic.awaitInSync();
        long until = System.nanoTime();
        traffic.electPreferredLeaders();
        return new Round(harm, active, from, until);
    }

    private static void report(List<Round> rounds, Traffic.Outcome outcome) {
        var figures =
                new Figures(
                        "time without acknowledgements, ms; seed " + SEED,
                        "rounds",
                        "median",
                        "worst",
                        "median, all partitions",
                        "worst, all partitions");
        for (NodeFault harm : NodeFault.values()) {
            for (boolean active : new boolean[] {false, true}) {
                List<Round> matching =
                        rounds.stream()
                                .filter(round ->
                                        round.harm() == harm && round.activeController() == active)
                                .toList();
                if (!matching.isEmpty()) {
                    row(figures, harm, active, matching, outcome.silences());
                }
            }
        }
        figures.print();
        outcome.addTo(new Figures("failover, " + ROUNDS + " rounds", KIND.toString())).print();
    }

    private static void row(
            Figures figures,
            NodeFault harm,
            boolean active,
            List<Round> rounds,
            Silences silences) {
        double[] one =
                sorted(
                        rounds.stream()
                                .mapToDouble(round ->
                                        silences.longestOfOneMs(round.from(), round.until())));
        double[] all =
                sorted(
                        rounds.stream()
                                .mapToDouble(round ->
                                        silences.longestOfAllMs(round.from(), round.until())));
        figures.row(
                KIND + " " + harm + (active ? ", the active controller" : ", another node"),
                rounds.size(),
                one[one.length / 2],
                one[one.length - 1],
                all[all.length / 2],
                all[all.length - 1]);
    }

    private static double[] sorted(DoubleStream values) {
        return values.sorted().toArray();
    }
}
