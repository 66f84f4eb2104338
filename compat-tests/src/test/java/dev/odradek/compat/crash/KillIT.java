package dev.odradek.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.traffic.History;
import dev.odradek.compat.traffic.Keeping;
import dev.odradek.compat.traffic.Reader;
import dev.odradek.compat.traffic.Strand;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Writer;
import dev.odradek.compat.traffic.Writers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Kills the broker with `kill -9` at random times, sometimes during recovery from the previous
/// kill, while long-lived stock idempotent producers write. No acknowledged record is lost,
/// duplicated or reordered. One topic keeps all records, one is limited by retention, and one is
/// compacted.
///
/// Use `-Dodradek.crash.kills=200` for more kills, and `-Dseed=` to repeat a run.
@Tag("smoke")
class KillIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final int KILLS = Integer.getInteger("odradek.crash.kills", 4);
    private static final long SEED = Long.getLong("seed", 1);

    private static final int ACKNOWLEDGED_BETWEEN_MIN = 1_000;
    private static final int MAX_EXTRA_PAUSE_MS = 1_500;
    private static final double RECOVERY_KILLED = 0.25;
    private static final int PARTITIONS = 2;
    private static final long RETAINED_BYTES = 6L << 20;
    private static final Writer.Load LOAD = new Writer.Load(700, 1_600);
    private static final List<String> CODECS = List.of("none", "lz4", "none", "zstd");

    private static final Map<String, String> SETTINGS =
            Map.of(
                    "auto.create.topics.enable", "false",
                    "log.initial.task.delay.ms", "200",
                    "log.retention.check.interval.ms", "500",
                    "log.cleaner.backoff.ms", "200",
                    "log.cleaner.threads", "1");

    private static final Map<String, String> SMALL_SEGMENTS = Map.of("segment.bytes", "1048576");
    private static final Map<String, String> RETAINED =
            Map.of(
                    "segment.bytes", "1048576",
                    "retention.bytes", Long.toString(RETAINED_BYTES),
                    "file.delete.delay.ms", "1000");
    private static final Map<String, String> COMPACTED =
            Map.of(
                    "segment.bytes", "1048576",
                    "cleanup.policy", "compact",
                    "min.cleanable.dirty.ratio", "0.01",
                    "delete.retention.ms", "1000",
                    "file.delete.delay.ms", "1000");

    private final Random random = new Random(SEED);
    private final List<Double> startsMs = new ArrayList<>();
    private long between = Long.MAX_VALUE;
    private int recoveriesKilled;

    @Test
    void acknowledgedRecordsSurviveKills() {
        System.out.println("kills of " + KIND + " with -Dseed=" + SEED);
        long beginning = System.nanoTime();
        List<Writer> writers = new ArrayList<>();
        try (Node node = Node.create("kills", SETTINGS)) {
            node.format(KIND).start(KIND);
            var topics = new Topics(node.bootstrap());
            topics.create("stays", PARTITIONS, SMALL_SEGMENTS);
            topics.create("retained", PARTITIONS, RETAINED);
            topics.create("compacted", PARTITIONS, COMPACTED);
            for (String codec : CODECS) {
                writers.add(writer(writers.size(), node, codec));
            }
            List<Strand> strands = writers.stream().flatMap(w -> w.strands().stream()).toList();
            var concurrent = History.alongside(strands);
            try (var reader = Reader.follow(node.bootstrap(), concurrent)) {
                for (int kill = 1; kill <= KILLS; kill++) {
                    awaitAcknowledged(writers, node);
                    killOnce(node);
                    assertThat(concurrent.violations()).as("after kill %d", kill).isEmpty();
                }
                writers.forEach(Writer::finish);
                reader.finish();
            }
            assertThat(concurrent.violations())
                    .as("violations seen by the concurrent reader")
                    .isEmpty();
            assertThat(concurrent.lostAtEnd()).as("records lost, concurrent reader").isZero();
            topics.set("compacted", "min.cleanable.dirty.ratio", "1");
            node.stop().start(KIND);
            var afterwards = History.afterwards(strands);
            Reader.readAll(node.bootstrap(), afterwards);
            report(writers, topics, concurrent, afterwards, System.nanoTime() - beginning);
            assertThat(afterwards.violations()).as("violations seen by the final read").isEmpty();
            assertThat(afterwards.lostAtEnd()).as("records lost, final read").isZero();
            assertThat(topics.sizeBytes("retained"))
                    .as("bytes kept by retention")
                    .isGreaterThanOrEqualTo(Math.min(RETAINED_BYTES, topics.sizeBytes("stays")));
            node.stop();
        } finally {
            writers.forEach(Writer::close);
        }
    }

    private static Writer writer(int id, Node node, String codec) {
        Map<TopicPartition, Keeping> partitions = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            partitions.put(new TopicPartition("stays", partition), Keeping.ALL);
            partitions.put(new TopicPartition("retained", partition), Keeping.NEWEST);
            partitions.put(new TopicPartition("compacted", partition), Keeping.LAST_OF_KEY);
        }
        return Writer.start(
                id, node.bootstrap(), partitions, LOAD, SEED, Map.of("compression.type", codec));
    }

    /// Waits for enough acknowledgments since the previous kill, and then for a random time.
    private void awaitAcknowledged(List<Writer> writers, Node node) {
        long before = Writers.awaitMore(writers, ACKNOWLEDGED_BETWEEN_MIN, node);
        Await.pauseMs(random.nextInt(MAX_EXTRA_PAUSE_MS));
        between = Math.min(between, Writers.acknowledged(writers) - before);
    }

    /// Kills and restarts the node. Sometimes the new process is also killed before it serves
    /// requests.
    private void killOnce(Node node) {
        node.kill();
        while (random.nextDouble() < RECOVERY_KILLED) {
            long usualMs = startsMs.isEmpty() ? 1_000 : startsMs.getLast().longValue();
            Child child = node.launch(KIND);
            Await.pauseMs(random.nextLong(usualMs));
            if (!child.out().contains("Kafka Server started")) {
                recoveriesKilled++;
            }
            child.kill();
        }
        long beginning = System.nanoTime();
        node.start(KIND);
        startsMs.add((System.nanoTime() - beginning) / 1e6);
    }

    private void report(
            List<Writer> writers,
            Topics topics,
            History concurrent,
            History afterwards,
            long nanos) {
        Collections.sort(startsMs);
        long compacted =
                writers.stream()
                        .flatMap(writer -> writer.strands().stream())
                        .filter(strand -> strand.partition().topic().equals("compacted"))
                        .mapToLong(Strand::acknowledged)
                        .sum();
        new Figures("kill -9, seed " + SEED, KIND.toString())
                .row("kills under load", KILLS)
                .row("kills during recovery", recoveriesKilled)
                .row("acknowledged between two kills, at least", between)
                .row("acknowledged in total", Writers.acknowledged(writers))
                .row("restart time, median ms", startsMs.get(startsMs.size() / 2))
                .row("restart time, longest ms", startsMs.getLast())
                .row("read concurrently", concurrent.records())
                .row("read at the end", afterwards.records())
                .row("lost", afterwards.lostAtEnd())
                .row("duplicates, reorderings and gaps", afterwards.violations().size())
                .row("stays: bytes", topics.sizeBytes("stays"))
                .row("retained: bytes", topics.sizeBytes("retained"))
                .row("retained: first offset of partition 0", topics.start("retained", 0))
                .row("compacted: records acknowledged", compacted)
                .row("compacted: bytes", topics.sizeBytes("compacted"))
                .row("seconds", nanos / 1e9)
                .print();
    }
}
