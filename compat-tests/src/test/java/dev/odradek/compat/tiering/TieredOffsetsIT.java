package dev.odradek.compat.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.hostile.Wire;
import dev.odradek.compat.legacy.RawFetch;
import dev.odradek.compat.store.AivenPlugin;
import dev.odradek.compat.store.S3Proxy;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Lists the offsets of a tiered partition, before and after it is reassigned to a broker that
/// starts at the last tiered offset.
class TieredOffsetsIT {
    private static final TopicPartition PARTITION = new TopicPartition("events", 0);

    /// Two records fill a segment, and three exceed the local retention.
    private static final int VALUE_BYTES = 400_000;

    private static final Map<String, String> TOPIC_CONFIGS =
            Map.of(
                    "remote.storage.enable", "true",
                    "segment.bytes", "1048576",
                    "local.retention.bytes", "1100000");

    /// The timestamps of offsets 0 to 6, relative to [#startMs].
    private static final List<Integer> TIMESTAMPS_MS = List.of(0, 10, 20, 99, 40, 50, 60);

    private final long startMs = System.currentTimeMillis() - 1_000;

    @Test
    void offsetsSurviveReassignment(@TempDir Path root) throws IOException {
        var store =
                Map.of(
                        "remote.log.storage.system.enable",
                        "true",
                        "rsm.config.storage.root",
                        root.toString());
        try (var cluster = Cluster.create("tiered-offsets", Shape.combined(2), settings(store))) {
            run(cluster.of(Kind.ODRADEK).format().start());
            readAsOldConsumer(cluster.member(2));
        }
    }

    /// The leader has offsets 1 to 5 only in remote storage.
    private void readAsOldConsumer(Member leader) throws IOException {
        List<Integer> timestampsMs = new ArrayList<>();
        try (var wire = new Wire(leader.node().port())) {
            Await.until(
                    "the old consumer has read everything",
                    () -> {
                        var fetch =
                                RawFetch.of(
                                        3, PARTITION.topic(), 1L + timestampsMs.size(), 1 << 20);
                        for (var record : fetch.call(wire).getFirst().messages().records()) {
                            record.ensureValid();
                            timestampsMs.add((int) (record.timestamp() - startMs));
                        }
                        return timestampsMs.size() >= 6;
                    });
        }
        assertThat(timestampsMs).isEqualTo(TIMESTAMPS_MS.subList(1, 7));
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"KAFKA, ODRADEK", "ODRADEK, KAFKA"})
    void offsetsSurviveReassignmentBesideKafka(Kind source, Kind target) {
        String name = "tiered-offsets-from-" + source;
        try (var store = S3Proxy.start(name + "-store");
                var cluster =
                        Cluster.create(
                                name,
                                Shape.combined(2),
                                settings(AivenPlugin.settings(store, 1)))) {
            for (Member member : cluster.members()) {
                AivenPlugin.installKafkaOn(S3Proxy.withoutInstanceMetadata(member.node()));
            }
            cluster.of(Kind.ODRADEK).format(AivenPlugin.FORMAT_ARGUMENTS.toArray(String[]::new));
            run(cluster.of(source, target).start());
        }
    }

    private void run(Cluster cluster) {
        try (Admin admin = Clients.of(cluster.bootstrap()).admin()) {
            fill(admin, cluster.bootstrap());
            checkOffsets(admin, cluster.member(1).kind(), 4);

            var toTarget = Optional.of(new NewPartitionReassignment(List.of(2)));
            join(admin.alterPartitionReassignments(Map.of(PARTITION, toTarget)).all());
            var topics = new Topics(cluster.bootstrap());
            var _ =
                    Await.until(
                            "the new leader",
                            () -> topics.leaders(PARTITION.topic()),
                            Set.of(2)::equals);
            checkOffsets(admin, cluster.member(2).kind(), 6);

            join(admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(1))).all());
            assertThat(offset(admin, OffsetSpec.forTimestamp(startMs))).isOne();
        }
    }

    private static Map<String, String> settings(Map<String, String> store) {
        var settings = new TreeMap<>(store);
        settings.put("follower.fetch.last.tiered.offset.enable", "true");
        settings.put("rlmm.config.remote.log.metadata.topic.num.partitions", "1");
        settings.put("rlmm.config.remote.log.metadata.topic.replication.factor", "1");
        settings.put("remote.log.manager.task.interval.ms", "200");
        settings.put("log.initial.task.delay.ms", "100");
        settings.put("log.retention.check.interval.ms", "100");
        return settings;
    }

    private void fill(Admin admin, String bootstrap) {
        var topic = new NewTopic(PARTITION.topic(), Map.of(0, List.of(1))).configs(TOPIC_CONFIGS);
        join(admin.createTopics(List.of(topic)).all());
        try (var producer = Clients.of(bootstrap).producer()) {
            for (int timestampMs : TIMESTAMPS_MS) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        PARTITION.topic(),
                                        0,
                                        startMs + timestampMs,
                                        null,
                                        new byte[VALUE_BYTES]));
                producer.flush();
            }
        }
    }

    private void checkOffsets(Admin admin, Kind leader, long localStart) {
        var _ =
                Await.until(
                        "the last tiered offset",
                        () -> offset(admin, OffsetSpec.latestTiered()),
                        offset -> offset == 5);
        var _ =
                Await.until(
                        "the local start offset",
                        () -> offset(admin, OffsetSpec.earliestLocal()),
                        offset -> offset == localStart);
        assertThat(offset(admin, OffsetSpec.earliest())).isZero();
        assertThat(offset(admin, OffsetSpec.earliestPendingUpload())).isEqualTo(6);
        assertThat(offset(admin, OffsetSpec.latest())).isEqualTo(7);
        assertThat(offset(admin, OffsetSpec.forTimestamp(startMs + 5))).isOne();
        assertThat(offset(admin, OffsetSpec.forTimestamp(startMs + 55))).isEqualTo(3);
        assertThat(offset(admin, OffsetSpec.forTimestamp(startMs + 100))).isEqualTo(-1);
        // KAFKA-17552: Kafka looks for the largest timestamp only among the local records.
        assertThat(offset(admin, OffsetSpec.maxTimestamp()))
                .isEqualTo(leader == Kind.KAFKA ? 6 : 3);
    }

    private static long offset(Admin admin, OffsetSpec spec) {
        return join(admin.listOffsets(Map.of(PARTITION, spec)).partitionResult(PARTITION)).offset();
    }

    /// The admin client's own timeout bounds the wait.
    private static <T> T join(KafkaFuture<T> result) {
        return result.toCompletionStage().toCompletableFuture().join();
    }
}
