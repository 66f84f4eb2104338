package dev.odradek.compat.coordinators;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.NumberedTopic;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Copiers;
import dev.odradek.compat.traffic.Topics;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Kafka's transactional message copier copies a topic while random nodes and copiers are killed in
/// turn. A `read_committed` consumer finds the copy equal to the original.
///
/// Use `-Dodradek.crash.records=1000000 -Dodradek.crash.kills=100` for a longer run, and `-Dseed=`
/// to repeat the same kills.
class TransactionsIT {
    private static final Kind KIND = Kind.underTest();
    private static final int KILLS = Integer.getInteger("odradek.crash.kills", 2);
    private static final int RECORDS = Integer.getInteger("odradek.crash.records", 5_000);
    private static final long SEED = Long.getLong("seed", 1);

    private static final String ORIGINAL = "original";
    private static final int PARTITIONS = 2;
    private static final int RECORDS_PER_TRANSACTION = Math.max(20, RECORDS / 1_000);
    private static final int MAX_EXTRA_PAUSE_MS = 1_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(RECORDS / 20_000 + 4L);

    private static final Map<String, String> SETTINGS =
            Map.of(
                    "broker.session.timeout.ms", "5000",
                    "transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000");

    private final Random random = new Random(SEED);

    /// A fault or node replacement that occurs while records are copied.
    @FunctionalInterface
    private interface Event {
        void run(Copiers copying, String copy);
    }

    @Test
    void copyEqualsOriginalWhileNodesAndCopiersAreKilled() {
        copy("transactions", this::kills, KIND);
    }

    @Tag("long")
    @Test
    void copyEqualsOriginalInMixedCluster() {
        copy("transactions-mixed", this::kills, KIND, Kind.KAFKA, KIND);
    }

    /// Kafka's nodes are replaced one by one, and then switched back. A copier is killed after each
    /// replacement.
    @Test
    @EnabledIfSystemProperty(named = "odradek.crash.kills", matches = "[1-9][0-9]+")
    void copyEqualsOriginalWhileNodesAreReplaced() {
        copy("transactions-replaced", this::replacements, Kind.KAFKA);
    }

    private Queue<Event> kills(Cluster cluster, Topics topics) {
        Queue<Event> events = new ArrayDeque<>();
        for (int kill = 0; kill < KILLS; kill++) {
            events.add(
                    kill % 2 == 0
                            ? (copying, _) -> copying.killOnce(random.nextInt(PARTITIONS))
                            : (_, copy) -> killNode(cluster, topics, copy));
        }
        return events;
    }

    private Queue<Event> replacements(Cluster cluster, Topics topics) {
        Queue<Event> events = new ArrayDeque<>();
        for (Kind kind : List.of(KIND, Kind.KAFKA)) {
            for (Member member : cluster.members()) {
                events.add((_, _) -> {
                    member.stop().become(kind).start();
                    awaitInSync(topics);
                });
                events.add((copying, _) -> copying.killOnce(random.nextInt(PARTITIONS)));
            }
        }
        return events;
    }

    private void copy(String name, BiFunction<Cluster, Topics, Queue<Event>> plan, Kind... kinds) {
        System.out.println(name + " with -Dseed=" + SEED);
        try (var cluster = Cluster.create(name, Shape.combined(3), SETTINGS).of(kinds)) {
            cluster.format().start();
            var topics = new Topics(cluster.bootstrap());
            topics.create(ORIGINAL, PARTITIONS, Map.of());
            var original = new NumberedTopic(cluster.bootstrap(), ORIGINAL, PARTITIONS, RECORDS);
            original.write();
            Queue<Event> events = plan.apply(cluster, topics);
            int happened = events.size();
            int copies = 0;
            int copiers = 0;
            long beginning = System.nanoTime();
            while (!events.isEmpty()) {
                String copy = "copy-" + ++copies;
                topics.create(copy, PARTITIONS, Map.of());
                var what = new Copiers.Plan(ORIGINAL, copy, PARTITIONS, RECORDS_PER_TRANSACTION);
                try (var copying = Copiers.start(cluster, what)) {
                    Await.within(COPY_TIMEOUT)
                            .showing(() -> copying + "\n" + cluster.printed())
                            .repeatUntil(
                                    "the copy is complete",
                                    copying::areDone,
                                    () -> {
                                        Await.pauseMs(random.nextInt(MAX_EXTRA_PAUSE_MS));
                                        if (!events.isEmpty()) {
                                            events.remove().run(copying, copy);
                                        }
                                    });
                    copiers += copying.starts();
                }
                original.copiedTo(copy).checkCommitted();
            }
            new Figures(name + ", seed " + SEED, Arrays.toString(kinds))
                    .row("kills and replacements", happened)
                    .row("copies", copies)
                    .row("records per copy", RECORDS)
                    .row("copiers started", copiers)
                    .row("seconds", (System.nanoTime() - beginning) / 1e9)
                    .print();
        }
    }

    /// Kills a node, and restarts it once other nodes lead its partitions.
    private void killNode(Cluster cluster, Topics topics, String copy) {
        Member killed = cluster.member(1 + random.nextInt(cluster.members().size()));
        killed.kill();
        Await.within(TIMEOUT)
                .showing(cluster::printed)
                .until(
                        killed + " leads no partition",
                        () -> !topics.leaders(copy).contains(killed.id()));
        killed.start();
        awaitInSync(topics);
    }

    /// Includes the transaction state and offsets topics, which exist once a copier has used them.
    private static void awaitInSync(Topics topics) {
        topics.names().forEach(topic -> topics.awaitInSync(topic, TIMEOUT));
    }
}
