package dev.odradek.compat.cluster;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.link.Links;
import dev.odradek.compat.traffic.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The links between three nodes are slowed, cut, or cut in one direction, while stock clients can
/// reach all nodes. A deposed leader still receives requests, and must neither acknowledge nor
/// expose records that are later lost.
///
/// Use `-Dodradek.crash.rounds=30` for more rounds, `-Dseed=` to repeat a run, and
/// `-Dodradek.compat.kind=KAFKA` to run the same test against Apache Kafka.
@Tag("long")
class LinkFaultsIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final int ROUNDS = Integer.getInteger("odradek.crash.rounds", 3);
    private static final long SEED = Long.getLong("seed", 1);
    private static final Duration DELAY = Duration.ofMillis(1);
    private static final int SLOW_MS = 3_000;
    // Longer than both the broker session timeout and `replica.lag.time.max.ms`.
    private static final int CUT_MS = 12_000;
    private static final Map<String, String> SETTINGS = Map.of("replica.lag.time.max.ms", "6000");

    private final Random random = new Random(SEED);

    /// A network fault.
    private enum Fault {
        /// All links are delayed by one millisecond.
        SLOW,
        /// One node is partitioned from the others.
        ISOLATED,
        /// The link between two nodes is cut in one direction.
        ONE_WAY
    }

    /// One fault, from its injection until all replicas were in sync again, in nano time.
    private record Round(Fault fault, long from, long until) {}

    @Test
    void acknowledgedRecordsSurviveLinkFaults() {
        System.out.println("link faults of " + KIND + " with -Dseed=" + SEED);
        List<Round> rounds = new ArrayList<>();
        try (var links = new Links();
                var cluster =
                        Cluster.create("links", Shape.combined(3), _ -> SETTINGS, links::proxyTo)) {
            links.join(cluster);
            cluster.of(KIND).format().start();
            try (var traffic = Traffic.start(cluster, Traffic.Plan.usual("links"), SEED)) {
                for (int number = 0; number < ROUNDS; number++) {
                    Fault fault = Fault.values()[number % Fault.values().length];
                    long from = System.nanoTime();
                    inflict(fault, cluster.members(), links, traffic);
                    links.heal();
                    traffic.awaitFlow();
                    traffic.awaitInSync();
                    rounds.add(new Round(fault, from, System.nanoTime()));
                    traffic.electPreferredLeaders();
                    traffic.check("after round " + (number + 1) + ", " + fault);
                }
                report(rounds, traffic.finish());
            }
        }
    }

    private void inflict(Fault fault, List<Member> members, Links links, Traffic traffic) {
        int first = random.nextInt(members.size());
        int second = (first + 1 + random.nextInt(members.size() - 1)) % members.size();
        switch (fault) {
            case SLOW -> {
                links.delay(DELAY);
                traffic.pause(SLOW_MS);
            }
            case ISOLATED -> {
                links.isolate(members.get(first));
                traffic.pause(CUT_MS);
                traffic.awaitFlow(); // the other nodes continue without it
            }
            case ONE_WAY -> {
                links.cut(members.get(first), members.get(second));
                traffic.pause(CUT_MS);
            }
        }
    }

    private static void report(List<Round> rounds, Traffic.Outcome outcome) {
        var figures =
                outcome.addTo(
                        new Figures("link faults, " + rounds.size() + " rounds", KIND.toString()));
        for (Fault fault : Fault.values()) {
            rounds.stream()
                    .filter(round -> round.fault() == fault)
                    .mapToDouble(
                            round -> outcome.silences().longestOfOneMs(round.from(), round.until()))
                    .max()
                    .ifPresent(worst ->
                            figures.row(
                                    "worst time without acknowledgements, ms: " + fault, worst));
        }
        figures.print();
    }
}
