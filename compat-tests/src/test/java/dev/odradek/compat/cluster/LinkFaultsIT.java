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

/// The links between three nodes are slow, cut, or carry one way only, while stock clients reach
/// all of them: an old leader that nobody follows any longer is still asked, and must neither
/// acknowledge nor show anything that does not last.
///
/// `-Dodradek.crash.rounds=30` for more rounds than a few, `-Dseed=` for the same ones again,
/// `-Dodradek.compat.kind=KAFKA` for Apache Kafka under the same script.
@Tag("long")
class LinkFaultsIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final int ROUNDS = Integer.getInteger("odradek.crash.rounds", 3);
    private static final long SEED = Long.getLong("seed", 1);
    private static final Duration DELAY = Duration.ofMillis(1);
    private static final int SLOW_MS = 3_000;
    // Longer than a broker's session, and than replicas may lag.
    private static final int CUT_MS = 12_000;
    private static final Map<String, String> SETTINGS = Map.of("replica.lag.time.max.ms", "6000");

    private final Random random = new Random(SEED);

    /// What is wrong with the links.
    private enum Fault {
        /// All are slower by a millisecond.
        SLOW,
        /// One node and the others do not hear of each other.
        ISOLATED,
        /// One node does not hear another, which hears it.
        ONE_WAY
    }

    /// One fault; from its beginning until all were in sync again, nano time.
    private record Round(Fault fault, long from, long until) {}

    @Test
    void whatWasAcknowledgedOutlivesBadLinks() {
        System.out.println("bad links of " + KIND + " with -Dseed=" + SEED);
        List<Round> rounds = new ArrayList<>();
        try (var links = new Links();
                var cluster =
                        Cluster.create("links", Shape.combined(3), _ -> SETTINGS, links::doorTo)) {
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
                    traffic.leadByPreference();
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
                traffic.awaitFlow(); // the others go on without it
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
                        new Figures("bad links, " + rounds.size() + " rounds", KIND.toString()));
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
