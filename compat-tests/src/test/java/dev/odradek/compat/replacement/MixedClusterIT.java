package dev.odradek.compat.replacement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.MetadataLog;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Kills;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Traffic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs Odradek and Apache Kafka in one cluster, in either role, under stock clients while nodes of
/// both kinds are killed. If Apache Kafka is the implementation under test, all nodes run it.
///
/// `-Dodradek.mixed.minutes=10` runs for at least that long, with 20 kills of each kind and at
/// least 1,000 acknowledged records per second. Use `-Dseed=` to repeat the same kills.
@Tag("long")
class MixedClusterIT {
    private static final int MINUTES = Integer.getInteger("odradek.mixed.minutes", 0);
    private static final int KILLS =
            Integer.getInteger("odradek.mixed.kills", MINUTES > 0 ? 20 : 1);
    private static final long SEED = Long.getLong("seed", 1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    // Controllers write snapshots and delete older records. Leaders remove a lagging follower from
    // the ISR before the controller fences it.
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "metadata.log.max.snapshot.interval.ms", "10000",
                    "metadata.max.retention.ms", "10000",
                    "replica.lag.time.max.ms", "2000");

    @Test
    void odradekBrokerWorksWithKafkaController() {
        runWithKills(
                "broker-among-kafka",
                Shape.apart(1, 3),
                Kind.KAFKA,
                Kind.ODRADEK,
                Kind.KAFKA,
                Kind.KAFKA);
    }

    @Test
    void kafkaBrokersWorkWithOdradekController() {
        runWithKills(
                "controller-of-kafka",
                Shape.apart(1, 3),
                Kind.ODRADEK,
                Kind.KAFKA,
                Kind.KAFKA,
                Kind.KAFKA);
    }

    @Test
    void votersOfBothKindsElectEachOther() {
        runWithKills("voters", Shape.combined(3), Kind.ODRADEK, Kind.KAFKA, Kind.ODRADEK);
    }

    /// With two voters, an election needs both. The voter that has lost its log must therefore
    /// follow the other, starting from a snapshot.
    @Test
    void votersLoadEachOthersSnapshots() {
        Map<String, String> settings =
                Map.of(
                        "metadata.log.max.snapshot.interval.ms", "1000",
                        "broker.session.timeout.ms", "5000");
        // The voters are static because a dynamic voter set is lost with the log. Apache Kafka may
        // then treat the leader's response as a bug and exit.
        Shape shape = Shape.combined(2).with(Shape.Voters.STATIC);
        try (var cluster =
                Cluster.create("mixed-snapshots", shape, settings)
                        .of(served(Kind.ODRADEK), served(Kind.KAFKA))) {
            cluster.format().start();
            var topics = new Topics(cluster.bootstrap());
            topics.create("before", 1, Map.of());
            recoversFromSnapshot(cluster.member(2), cluster.member(1));
            recoversFromSnapshot(cluster.member(1), cluster.member(2));
            topics.create("after", 1, Map.of());
            assertThat(topics.end("before", 0)).isZero();
        }
    }

    private static void recoversFromSnapshot(Member loser, Member leader) {
        MetadataLog lost = MetadataLog.of(loser);
        MetadataLog kept = MetadataLog.of(leader);
        awaitOwnSnapshot(kept);
        loser.kill();
        lost.deleteLogAndSnapshots();
        loser.start();

        assertThat(lost.start()).as("%s has not loaded a snapshot", loser).isPositive();
        Path loaded = lost.snapshots().getFirst();
        assertThat(MetadataLog.offset(loaded)).isEqualTo(lost.start());
        assertThat(loaded)
                .hasSameBinaryContentAs(kept.directory().resolve(loaded.getFileName().toString()));
    }

    /// Waits for a snapshot that the node wrote itself, rather than fetched or was formatted with.
    private static void awaitOwnSnapshot(MetadataLog log) {
        Await.within(TIMEOUT)
                .until(
                        "a snapshot in " + log.directory(),
                        () ->
                                log.snapshots().stream()
                                        .anyMatch(one -> MetadataLog.offset(one) > log.start()));
    }

    private static void runWithKills(String name, Shape shape, Kind... kinds) {
        System.out.println(name + " with -Dseed=" + SEED);
        Kind[] served = Arrays.stream(kinds).map(MixedClusterIT::served).toArray(Kind[]::new);
        try (var cluster = Cluster.create("mixed-" + name, shape, SETTINGS).of(served)) {
            cluster.format().start();
            var plan = Traffic.Plan.usual("mixed").at(MINUTES > 0 ? 600 : 300);
            try (var traffic = Traffic.start(cluster, plan, SEED)) {
                Set<Kind> tried = EnumSet.noneOf(Kind.class);
                var topics = new Topics(cluster.bootstrap());
                for (Member broker : cluster.brokers()) {
                    // No ISR can change while the active controller is paused.
                    if (topics.activeController() != broker.id() && tried.add(broker.kind())) {
                        leavesAndRejoinsIsr(broker, cluster, traffic);
                    }
                }
                var kills = new Kills(cluster, traffic, new Random(SEED));
                kills.run(KILLS, Duration.ofMinutes(MINUTES));
                assertThat(new Topics(cluster.bootstrap()).leaders("mixed"))
                        .as("leaders")
                        .containsExactlyInAnyOrderElementsOf(
                                cluster.brokers().stream().map(Member::id).toList());
                Traffic.Outcome outcome = traffic.finish();
                outcome.addTo(
                                new Figures(name, Arrays.toString(served))
                                        .row("kills", kills.toString()))
                        .print();
                outcome.assertRateAtLeast(MINUTES > 0 ? 1_000 : 0);
            }
        }
    }

    /// Pauses a broker for less than its session timeout. The leaders must remove it from their
    /// ISRs on their own, and add it again afterwards.
    private static void leavesAndRejoinsIsr(Member broker, Cluster cluster, Traffic traffic) {
        MetadataLog log = MetadataLog.of(cluster.member(broker.id() == 1 ? 2 : 1));
        int before = log.records().size();
        broker.pause();
        try {
            awaitRemovedFromIsr(broker, log, before);
        } finally {
            broker.resume();
        }
        traffic.awaitFlow();
        traffic.awaitInSync();
        traffic.check("after " + broker + " was paused");
    }

    /// @param before the number of records in the log before the broker was paused
    private static void awaitRemovedFromIsr(Member broker, MetadataLog log, int before) {
        var isrWithout =
                Pattern.compile("\"isr\":\\[(?!([0-9]+,)*" + broker.id() + "[,\\]])").asPredicate();
        var fenced =
                Pattern.compile(
                                "\"brokerId\":"
                                        + broker.id()
                                        + ",\"brokerEpoch\":[0-9]+,\"fenced\":1")
                        .asPredicate();

        Await.within(TIMEOUT)
                .everyMs(0)
                .until(
                        broker + " leaves the ISR",
                        () -> {
                            List<String> all = log.records();
                            List<String> since = all.subList(before, all.size());
                            assertThat(since)
                                    .as(
                                            "the controller fenced the broker before a leader shrank its ISR")
                                    .noneMatch(fenced);
                            return since.stream().anyMatch(isrWithout);
                        });
    }

    private static Kind served(Kind kind) {
        return Kind.underTest() == Kind.KAFKA ? Kind.KAFKA : kind;
    }
}
