package dev.odradek.compat.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Downloads;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.ForeignClient;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.RecordLines;
import dev.odradek.compat.traffic.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a Spark Structured Streaming job on a tiered topic with aborted transactions. Spark plans
/// each batch as a range of offsets, and fails if the broker's responses suggest a gap.
@Tag("long")
class SparkIT {
    private static final String ORIGINAL = "original";
    private static final int COUNT = 500;

    private final Path bucket = Home.work().resolve("spark-bucket");

    @Test
    void copiesCommittedRecordsFromItsCheckpointAndFromATimestamp() throws Exception {
        Folders.deleteTree(bucket);
        Files.createDirectories(bucket);
        try (Node node = Node.create("spark", settings())) {
            node.format(Kind.ODRADEK).start(Kind.ODRADEK);
            var topics = new Topics(node.bootstrap());
            topics.create("copy", 2, Map.of());
            topics.create("later", 2, Map.of());
            topics.create(
                    ORIGINAL,
                    1,
                    Map.of(
                            "remote.storage.enable", "true",
                            "internal.segment.bytes", "8192",
                            "retention.ms", "-1",
                            "local.retention.ms", "1"));
            List<String> first = write(node, 0, System.currentTimeMillis());
            Await.until("records leave the disk", () -> topics.localStart(ORIGINAL, 0) > COUNT);

            assertThat(copy(node, "copy")).isEqualTo(first);

            node.kill().start(Kind.ODRADEK);
            try (var admin = Clients.of(node.bootstrap()).admin()) {
                admin.createPartitions(Map.of(ORIGINAL, NewPartitions.increaseTo(2))).all().get();
            }
            long laterMs = System.currentTimeMillis();
            var later = new ArrayList<>(write(node, 0, laterMs));
            later.addAll(write(node, 1, laterMs));

            assertThat(copy(node, "copy"))
                    .isEqualTo(Stream.concat(first.stream(), later.stream()).toList());
            assertThat(copy(node, "later", Long.toString(laterMs))).isEqualTo(later);
        }
    }

    private Map<String, String> settings() {
        return Map.of(
                "remote.log.storage.system.enable", "true",
                "rsm.config.storage.root", bucket.toString(),
                "rlmm.config.remote.log.metadata.topic.num.partitions", "1",
                "remote.log.manager.task.interval.ms", "200",
                "log.retention.check.interval.ms", "200",
                "log.initial.task.delay.ms", "0");
    }

    /// Writes an aborted and a committed transaction.
    ///
    /// @return the committed records, as `<partition> <value>`
    private static List<String> write(Node node, int partition, long timestamp) {
        List<String> values = IntStream.range(0, COUNT).mapToObj(n -> timestamp + "-" + n).toList();
        var clients =
                Clients.of(node.bootstrap())
                        .with("transactional.id", "writer")
                        .with("batch.size", 1024);
        try (var producer = clients.textProducer()) {
            producer.initTransactions();
            for (boolean commits : List.of(false, true)) {
                producer.beginTransaction();
                for (String value : values) {
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(
                                            ORIGINAL, partition, timestamp, "key", value));
                }
                producer.flush();
                if (commits) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        return values.stream().map(value -> partition + " " + value).toList();
    }

    /// Runs the job until it has caught up, and returns its whole topic like [#write].
    private static List<String> copy(Node node, String topic, String... timestamp) {
        var command =
                new ArrayList<>(
                        List.of(
                                Home.java(),
                                "-Xmx768m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                                "--add-opens=java.base/sun.util.calendar=ALL-UNNAMED",
                                "-cp",
                                Downloads.profile("spark") + "/*",
                                ForeignClient.resource("SparkCopy.java"),
                                node.bootstrap(),
                                ORIGINAL,
                                topic));
        command.addAll(List.of(timestamp));
        Child.Ended job =
                Child.run(
                        node.directory().resolve("job"),
                        Map.of("SPARK_LOCAL_IP", "127.0.0.1"),
                        command);
        assertThat(job.status()).as(job.err()).isZero();
        return RecordLines.read(node.bootstrap(), topic).stream()
                .map(line -> line.replaceFirst(" \\d+ key", ""))
                .toList();
    }
}
