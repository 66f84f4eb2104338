package dev.odradek.compat.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.ReplicaContent;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Transactor;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Damages the segments and indexes of three nodes under transactional load, some of them while
/// their node is stopped, and the active segments after a crash of all nodes. No operator steps in.
/// Afterwards a stock client reads exactly the committed records, the replicas have the same bytes,
/// and `odradek-verify.sh` finds nothing.
///
/// Use `-Dodradek.damages=200` for a longer run, and `-Dseed=` to repeat the choices.
@Tag("long")
class RandomDamageIT {
    private static final String TOPIC = "damaged";
    private static final String OFFSETS = "__consumer_offsets";
    private static final int DAMAGES = Integer.getInteger("odradek.damages", 30);
    private static final int PARTITIONS = 3;
    private static final int STOP_EVERY = 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "log.roll.ms", "4000",
                    "log.index.interval.bytes", "512",
                    "log.initial.task.delay.ms", "0",
                    "odradek.scrub.interval.ms", "1000",
                    "odradek.scrub.bytes.per.second", "1000000000");

    private final Random random = new Random(Long.getLong("seed", 1));

    @Test
    void threeNodesRepairEachOther() throws Exception {
        run("damage", Node.Kind.ODRADEK, DAMAGES);
    }

    @Test
    void nodeRepairsItselfFromKafka() throws Exception {
        run("damage-mixed", Node.Kind.KAFKA, Math.max(10, DAMAGES / 10));
    }

    /// The node is stopped for each damage, so that the cleaner does not replace the file
    /// meanwhile.
    @Test
    void compactedOffsetsTopicIsRepaired() throws Exception {
        var settings = new HashMap<>(SETTINGS);
        settings.putAll(
                Map.of("offsets.topic.num.partitions", "1", "log.cleaner.backoff.ms", "500"));
        try (var cluster =
                Cluster.create("damage-compacted", Shape.combined(3), settings)
                        .of(Node.Kind.ODRADEK, Node.Kind.ODRADEK, Node.Kind.ODRADEK)) {
            cluster.format().start();
            Member victim = cluster.member(1);
            Path directory = victim.node().dataDirectory().resolve(OFFSETS + "-0");
            try (var transactor =
                    Transactor.start(cluster.bootstrap(), TOPIC, Clients.of(cluster.bootstrap()))) {
                transactor.awaitCommit();
                new Topics(cluster.bootstrap()).awaitInSync(OFFSETS, TIMEOUT);
                Await.until(
                        "a closed segment", () -> ReplicaContent.segments(directory).size() > 1);
                for (FileDamage.Kind kind :
                        EnumSet.of(
                                FileDamage.Kind.PAYLOAD_BIT,
                                FileDamage.Kind.ZEROED_PAGE,
                                FileDamage.Kind.SHORTENED,
                                FileDamage.Kind.DELETED)) {
                    victim.stop();
                    FileDamage damage =
                            FileDamage.plan(
                                    kind,
                                    ReplicaContent.segments(directory).reversed().get(1),
                                    random);
                    damage.inflict();
                    victim.start();
                    Await.within(TIMEOUT)
                            .showing(cluster::printed)
                            .until(
                                    "the repair of " + damage,
                                    () -> victim.node().process().out().contains("Repaired "));
                    transactor.awaitCommit();
                }
                assertThat(transactor.finish()).isPositive();
            }
            var _ = verify(victim.stop());
        }
    }

    private void run(String name, Node.Kind others, int damages) throws Exception {
        try (var cluster =
                Cluster.create(name, Shape.combined(3), SETTINGS)
                        .of(Node.Kind.ODRADEK, others, others)) {
            cluster.format().start();
            var topics = new Topics(cluster.bootstrap());
            var counts = new EnumMap<FileDamage.Kind, Integer>(FileDamage.Kind.class);
            try (var transactor =
                    Transactor.start(cluster.bootstrap(), TOPIC, Clients.of(cluster.bootstrap()))) {
                transactor.awaitCommit();
                for (int round = 1, done = 0; done < damages; round++) {
                    for (FileDamage damage :
                            damageAndAwaitRepair(cluster, round % STOP_EVERY == 0)) {
                        counts.merge(damage.kind(), 1, Integer::sum);
                        done++;
                    }
                    transactor.awaitCommit();
                    topics.awaitInSync(TOPIC, TIMEOUT);
                }
                if (others == Node.Kind.ODRADEK) {
                    crashAndDamageActiveSegments(cluster);
                    transactor.awaitCommit();
                    topics.awaitInSync(TOPIC, TIMEOUT);
                }
                System.out.println(
                        name + ": " + counts + ", " + transactor.finish() + " transactions");
            }
            ReplicaContent.assertSame(cluster, TOPIC, PARTITIONS);
            assertThat(verify(cluster.member(1).stop())).hasLineCount(1);
            assertThat(verify(cluster.member(2).stop())).hasLineCount(1);
            // Without a quorum, it would wait for a controlled shutdown.
            var _ = verify(cluster.member(3).kill());
        }
    }

    /// Damages one partition on some or all of the Odradek nodes at once.
    private List<FileDamage> damageAndAwaitRepair(Cluster cluster, boolean stopsOne)
            throws IOException {
        var victims = new ArrayList<>(cluster.members());
        victims.removeIf(each -> each.kind() != Node.Kind.ODRADEK);
        Collections.shuffle(victims, random);
        List<Member> chosen = victims.subList(0, Math.min(victims.size(), 1 + random.nextInt(5)));
        String partition = TOPIC + "-" + random.nextInt(PARTITIONS);
        List<FileDamage> damages =
                Await.until(
                        "a plan that leaves a copy of each batch",
                        () -> plan(chosen, partition),
                        each -> !each.isEmpty());
        if (stopsOne) {
            chosen.getFirst().stop();
        }
        for (FileDamage damage : damages) {
            damage.inflict();
        }
        if (stopsOne) {
            chosen.getFirst().start();
        }
        awaitRepair(cluster, damages);
        return damages;
    }

    /// A truncation at the damage would lose the later batches on every replica.
    private void crashAndDamageActiveSegments(Cluster cluster) throws IOException {
        Path leading = cluster.member(1).node().dataDirectory().resolve(TOPIC + "-0");
        Await.until(
                "a new segment with some batches",
                () -> FileDamage.countBatches(ReplicaContent.segments(leading).getLast()),
                count -> count >= 8 && count < 40);
        cluster.members().forEach(Member::kill);
        var damages = new ArrayList<FileDamage>();
        for (Member member : cluster.members()) {
            Path directory = member.node().dataDirectory().resolve(TOPIC + "-0");
            Path segment = ReplicaContent.segments(directory).getLast();
            // Another node may have just rolled its segment.
            if (FileDamage.countBatches(segment) > damages.size() + 2) {
                damages.add(FileDamage.inPayloadOf(damages.size() + 1, segment));
                damages.getLast().inflict();
            }
        }
        assertThat(damages).isNotEmpty();
        cluster.start();
        awaitRepair(cluster, damages);
    }

    private static void awaitRepair(Cluster cluster, List<FileDamage> damages) {
        for (FileDamage damage : damages) {
            Await.within(TIMEOUT)
                    .showing(cluster::printed)
                    .until("the repair of " + damage, () -> !damage.remains());
        }
    }

    /// Takes the same closed segment of each replica, so that their repairs depend on each other.
    ///
    /// @return nothing if the random choices do not fit
    private List<FileDamage> plan(List<Member> victims, String partition) throws IOException {
        var damages = new ArrayList<FileDamage>();
        double place = random.nextDouble();
        for (Member victim : victims) {
            List<Path> segments =
                    ReplicaContent.segments(victim.node().dataDirectory().resolve(partition));
            if (segments.size() < 3) {
                return List.of();
            }
            FileDamage.Kind kind =
                    FileDamage.Kind.values()[random.nextInt(FileDamage.Kind.values().length)];
            try {
                damages.add(
                        FileDamage.plan(
                                kind, segments.get((int) (place * (segments.size() - 2))), random));
            } catch (NoSuchFileException _) {
                return List.of();
            }
        }
        return damages.size() == 3 && FileDamage.overlap(damages) ? List.of() : damages;
    }

    private static String verify(Member member) {
        Child.Ended ended =
                Child.run(
                        member.node().directory().resolve("verify"),
                        Map.of(),
                        List.of(
                                Home.checkout().resolve("bin/odradek-verify.sh").toString(),
                                member.node().propertiesFile().toString()));
        assertThat(ended.out()).as(ended.err()).endsWith("No damage found.\n");
        return ended.out();
    }
}
