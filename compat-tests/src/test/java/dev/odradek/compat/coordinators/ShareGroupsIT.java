package dev.odradek.compat.coordinators;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.ShareTraffic;
import dev.odradek.compat.traffic.Silences;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Stock share consumers process every record while group members and nodes are killed in turn. No
/// record is delivered more often than the limit allows, or after it was accepted.
@Tag("long")
class ShareGroupsIT {
    private static final int ROUNDS = Integer.getInteger("odradek.crash.rounds", 1);
    private static final long SEED = Long.getLong("seed", 1);
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final int DELIVERIES_MAX = 5;

    /// A dead member's session and its acquisition locks expire after 6 seconds.
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "group.share.session.timeout.ms", "6000",
                    "group.share.min.session.timeout.ms", "6000",
                    "group.share.heartbeat.interval.ms", "1000",
                    "group.share.min.heartbeat.interval.ms", "1000",
                    "group.share.record.lock.duration.ms", "6000",
                    "group.share.min.record.lock.duration.ms", "6000",
                    "group.share.delivery.count.limit", Integer.toString(DELIVERIES_MAX),
                    "share.coordinator.state.topic.num.partitions", "4");

    /// The interval from a kill until traffic resumed, in nano time.
    private record Kill(long from, long until) {}

    @Test
    void groupProcessesAllRecordsWhileMembersAndNodesAreKilled() {
        runRounds("share-groups", ROUNDS, KIND);
    }

    /// Share state that one implementation stores is read by partition leaders of the other.
    @Test
    void groupWorksInMixedCluster() {
        runRounds("mixed-share-groups", Math.ceilDiv(ROUNDS, 2), KIND, Node.Kind.KAFKA, KIND);
    }

    private static void runRounds(String name, int rounds, Node.Kind... kinds) {
        var random = new Random(SEED);
        var members = new ArrayList<Kill>();
        var nodes = new ArrayList<Kill>();
        try (var cluster = Cluster.create(name, Shape.combined(3), SETTINGS).of(kinds)) {
            cluster.format().start();
            try (var traffic = ShareTraffic.start(cluster, "jobs", DELIVERIES_MAX, SEED)) {
                for (int round = 1; round <= rounds; round++) {
                    long from = System.nanoTime();
                    traffic.replaceMember();
                    members.add(new Kill(from, System.nanoTime()));

                    Member victim = cluster.member(1 + random.nextInt(3));
                    from = System.nanoTime();
                    victim.kill();
                    traffic.awaitFlow();
                    nodes.add(new Kill(from, System.nanoTime()));
                    victim.start();
                    traffic.awaitInSync();
                    traffic.check("after round " + round);
                }
                report(List.of(kinds).toString(), traffic.finish(), members, nodes);
            }
        }
    }

    private static void report(
            String kinds, ShareTraffic.Outcome outcome, List<Kill> members, List<Kill> nodes) {
        new Figures("share group, " + nodes.size() + " rounds, seed " + SEED, kinds)
                .row("records", outcome.records())
                .row("redelivered", outcome.deliveredAgain())
                .row("most deliveries of a record", outcome.mostDeliveries())
                .print();
        var figures =
                new Figures(
                        "time without progress, ms; " + kinds,
                        "median",
                        "worst",
                        "median, all partitions",
                        "worst, all partitions");
        row(figures, "the group, a member killed", members, outcome.working());
        row(figures, "the group, a node killed", nodes, outcome.working());
        row(figures, "producers, a node killed", nodes, outcome.writing());
        figures.print();
    }

    private static void row(Figures figures, String name, List<Kill> kills, Silences silences) {
        double[] one =
                kills.stream()
                        .mapToDouble(kill -> silences.longestOfOneMs(kill.from(), kill.until()))
                        .sorted()
                        .toArray();
        double[] all =
                kills.stream()
                        .mapToDouble(kill -> silences.longestOfAllMs(kill.from(), kill.until()))
                        .sorted()
                        .toArray();
        figures.row(
                name,
                one[one.length / 2],
                one[one.length - 1],
                all[all.length / 2],
                all[all.length - 1]);
    }
}
