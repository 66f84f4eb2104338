package dev.odradek.compat.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Runs `odradek-mirror.sh compare` between Apache Kafka and Odradek. The copier has ended before
/// the tests begin, so that it corrects nothing. Only the source runs a log cleaner.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MirrorCompareIT {
    private static final Map<String, String> COMPACTED =
            Map.of(
                    "cleanup.policy", "compact",
                    "segment.ms", "1",
                    "delete.retention.ms", "3600000",
                    "min.cleanable.dirty.ratio", "0");

    private final Path files = Home.work().resolve("mirror-compare");

    @AutoClose
    private final SourceCluster source =
            SourceCluster.withKraft("mirror-compare-source", 1, Map.of(), List.of());

    @AutoClose
    private final Node target =
            Node.create("mirror-compare-target", Map.of("log.cleaner.enable", "false"))
                    .format(Kind.ODRADEK);

    @BeforeAll
    void mirrorTopics() throws Exception {
        source.start();
        target.start(Kind.ODRADEK);
        Files.createDirectories(files);
        Files.writeString(files.resolve("source"), "bootstrap.servers=" + source.bootstrap());
        Files.writeString(files.resolve("target"), "bootstrap.servers=" + target.bootstrap());
        try (Admin admin = Clients.of(source.bootstrap()).admin()) {
            var topics =
                    Stream.of("orders", "accounts", "changed", "stopped")
                            .map(name -> new NewTopic(name, 1, (short) 1))
                            .toList();
            topics.get(1).configs(COMPACTED);
            admin.createTopics(topics).all().get();
        }
        writeTransactions("orders");
        write(source.bootstrap(), "accounts", "a", "b");
        write(source.bootstrap(), "changed", "a", "b");
        write(source.bootstrap(), "stopped", "a");
        commit(source.bootstrap(), "billing", "orders", 1);
        try (Child copier = Child.start(files, "copier", Map.of(), command("run --topics .*"));
                Admin admin = Clients.of(target.bootstrap()).admin()) {
            Await.within(Duration.ofMinutes(2))
                    .showing(copier::printed)
                    .until(
                            "the group to be copied, which follows the records",
                            () ->
                                    !admin.listConsumerGroupOffsets("billing")
                                            .partitionsToOffsetAndMetadata()
                                            .get()
                                            .isEmpty());
        }
    }

    @Test
    void acceptsLagAndCompaction() throws Exception {
        write(source.bootstrap(), "accounts", "a", "c", "d");
        commit(source.bootstrap(), "billing", "orders", 2);
        Await.until("the source to be compacted", () -> firstOffset("accounts") > 0);

        assertThat(mirror(0, "compare --topics orders,accounts --groups billing"))
                .contains(
                        "lag: Topic accounts is 3 offsets behind on the target",
                        "lag: Group billing is behind on the target",
                        "No differences, apart from the lag. Topics: 2, partitions: 2, equal records: 3");
        assertThat(mirror(0, "compare --topics orders --quick"))
                .startsWith("No differences. Topics: 1")
                .contains("records were only sampled");
    }

    @Test
    void reportsOffsetsConfigsAndGroups() throws Exception {
        try (Admin from = Clients.of(source.bootstrap()).admin();
                Admin to = Clients.of(target.bootstrap()).admin()) {
            var retention = new ConfigEntry("retention.ms", "3600000");
            from.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.TOPIC, "changed"),
                                    List.of(
                                            new AlterConfigOp(
                                                    retention, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            to.deleteRecords(
                            Map.of(
                                    new TopicPartition("changed", 0),
                                    RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
        }
        commit(target.bootstrap(), "trial", "changed", 2);

        assertThat(mirror(1, "compare --topics changed,typo --timeout-ms 2000"))
                .contains(
                        "unverified: Topic typo matches nothing",
                        "difference: Topic changed has retention.ms=604800000 on the target, but 3600000",
                        "difference: Partition changed-0 starts at offset 1 on the target",
                        "difference: Group trial has offsets only on the target",
                        "Differences: 3, not compared: 1");
    }

    @Test
    void reportsRecordsThatTheSourceGotAfterTheStop() throws Exception {
        mirror(0, "stop --topics stopped --now");
        write(target.bootstrap(), "stopped", "x", "y", "z");
        assertThat(mirror(0, "compare --topics stopped")).startsWith("No differences");
        write(source.bootstrap(), "stopped", "b", "c");

        assertThat(mirror(1, "compare --topics stopped --json").lines())
                .satisfiesExactly(
                        difference ->
                                assertThat(difference)
                                        .startsWith(
                                                """
                                                {"type":"difference","kind":"changed-records",\
                                                "topic":"stopped","partition":0,"count":2,\
                                                "offsets":[{"first":1,"last":2}],"message":\
                                                """),
                        summary ->
                                assertThat(summary)
                                        .startsWith("{\"type\":\"summary\",\"differences\":1,"));
    }

    /// Returns the output without the progress, which only a slow machine prints.
    private String mirror(int status, String arguments) {
        Child.Ended ended = Child.run(files, Map.of(), command(arguments));
        assertThat(ended.status()).as("%s", ended).isEqualTo(status);
        return ended.out().replaceAll(".*Compared \\d+ of .*\n", "");
    }

    private static List<String> command(String arguments) {
        String script = Home.checkout().resolve("bin/odradek-mirror.sh").toString();
        String all = "--source source --target target " + arguments;
        return Stream.concat(Stream.of(script), Stream.of(all.split(" "))).toList();
    }

    private void writeTransactions(String topic) throws Exception {
        try (var producer =
                Clients.of(source.bootstrap())
                        .with("transactional.id", "shop")
                        .with("compression.type", "zstd")
                        .textProducer()) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "a", "committed")).get();
            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "b", "aborted")).get();
            producer.abortTransaction();
        }
        var partition = new TopicPartition(topic, 0);
        try (var consumer = Clients.of(source.bootstrap()).consumer()) {
            Await.until(
                    "both markers to be written",
                    () -> consumer.endOffsets(Set.of(partition)).equals(Map.of(partition, 4L)));
        }
    }

    /// Writes each key in a batch of its own. The timestamps are apart, so that each batch of the
    /// compacted topic begins a segment.
    private static void write(String bootstrap, String topic, String... keys) throws Exception {
        long timestampMs = System.currentTimeMillis();
        try (var producer = Clients.of(bootstrap).textProducer()) {
            for (String key : keys) {
                timestampMs += 10;
                producer.send(new ProducerRecord<>(topic, 0, timestampMs, key, "value")).get();
            }
        }
    }

    private static void commit(String bootstrap, String group, String topic, long offset)
            throws Exception {
        try (Admin admin = Clients.of(bootstrap).admin()) {
            var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset));
            admin.alterConsumerGroupOffsets(group, offsets).all().get();
        }
    }

    private long firstOffset(String topic) {
        var partition = new TopicPartition(topic, 0);
        try (var consumer = Clients.of(source.bootstrap()).consumer()) {
            consumer.assign(Set.of(partition));
            consumer.seek(partition, 0);
            var records = consumer.poll(Duration.ofSeconds(1)).records(partition);
            return records.isEmpty() ? -1 : records.getFirst().offset();
        }
    }
}
