package dev.odradek.compat.replacement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.OldClient;
import dev.odradek.compat.harness.RecordLines;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Odradek replaces the nodes of a Kafka 3.9 cluster one at a time, under an old producer and an
/// old consumer that are never restarted. Such clients may duplicate records when they retry.
@Tag("long")
class OldClientsReplacementIT {
    private static final String TOPIC = "replaced";
    private static final int PARTITIONS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @Test
    void losesNoAcknowledgedRecord() {
        var shape = Shape.combined(3).with(Shape.Voters.STATIC);
        var settings = Map.of("log.cleaner.dedupe.buffer.size", "8000000");
        try (var cluster = Cluster.create("old-clients-replacement", shape, settings)) {
            Path directory = cluster.member(1).node().directory().resolveSibling("clients");
            var writer = OldClient.JAVA_0_10.on(directory, cluster.bootstrap(), TOPIC, Map.of());
            var reader = OldClient.JAVA_0_9.on(directory, cluster.bootstrap(), TOPIC, Map.of());
            cluster.members().forEach(new Software.Kafka(KafkaRelease.LAST_OF_3)::installOn);
            cluster.format().start();
            var topics = new Topics(cluster.bootstrap());
            topics.create(TOPIC, PARTITIONS, Map.of("min.insync.replicas", "2"));

            try (Child producer = writer.keepProducing();
                    Child consumer = reader.keepConsuming()) {
                awaitProgress(producer, consumer, "before the replacement");
                for (Member member : cluster.members()) {
                    member.stop();
                    awaitProgress(producer, consumer, "while " + member + " is stopped");
                    Software.THIS_BUILD.installOn(member);
                    member.start();
                    topics.awaitInSync(topics.names(), TIMEOUT);
                    topics.electPreferredLeaders();
                    awaitProgress(producer, consumer, "after " + member + " took over");
                }
                producer.type("stop");
                assertThat(producer.awaitExit(TIMEOUT)).as(producer::printed).isZero();

                List<String> stored = RecordLines.read(cluster.bootstrap(), TOPIC);
                assertThat(missing(lines(producer.out()), stored)).as("lost records").isEmpty();
                awaitRead(consumer, stored, "at the end");
                assertThat(RecordLines.byPartition(lines(consumer.out())).stream().distinct())
                        .isEqualTo(stored);
            }
        }
    }

    /// Waits until every partition has acknowledged new records, and the consumer has read them.
    private static void awaitProgress(Child producer, Child consumer, String when) {
        int before = lines(producer.out()).size();
        producer.awaitOutput(
                "acknowledgements " + when,
                out ->
                        lines(out).stream()
                                        .skip(before)
                                        .map(RecordLines::partition)
                                        .distinct()
                                        .count()
                                == PARTITIONS,
                TIMEOUT);
        awaitRead(consumer, lines(producer.out()), when);
    }

    private static void awaitRead(Child consumer, List<String> records, String when) {
        Await.within(TIMEOUT)
                .showing(consumer::printed)
                .until(
                        "no unread records " + when,
                        () -> missing(records, lines(consumer.out())),
                        List::isEmpty);
    }

    private static List<String> missing(List<String> expected, List<String> actual) {
        Set<String> found = Set.copyOf(actual);
        return expected.stream().filter(line -> !found.contains(line)).toList();
    }

    /// Returns the complete lines in the output of a running process.
    private static List<String> lines(String out) {
        return out.substring(0, out.lastIndexOf('\n') + 1).lines().toList();
    }
}
