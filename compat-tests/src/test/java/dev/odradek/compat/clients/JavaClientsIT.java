package dev.odradek.compat.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.ClientRelease;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.NumberedTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs four releases of the Java client with every codec. Records are produced with acks=all and
/// consumed by a group that resumes after a restart and after `kill -9`.
///
/// `-Dodradek.compat.records=1000000` sets the number of records.
@Tag("smoke")
class JavaClientsIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final int PARTITIONS = 4;
    private static final long RECORDS = Long.getLong("odradek.compat.records", 12_000L);
    private static final int COPIED = 10_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    /// The records that one release writes with one codec, and reads back.
    private record Workload(ClientRelease release, String codec) {
        String topic() {
            return release.version() + "-" + codec;
        }
    }

    /// Covers each release and each codec.
    @Test
    void everyRecordIsReadOnceAndInOrderAcrossRestartsAndKills() {
        runAcrossRestarts(
                "java-clients",
                List.of(
                        new Workload(ClientRelease.V2_1_1, "snappy"),
                        new Workload(ClientRelease.V2_8_2, "lz4"),
                        new Workload(ClientRelease.V3_9_2, "gzip"),
                        new Workload(ClientRelease.CURRENT, "zstd"),
                        new Workload(ClientRelease.CURRENT, "none")));
    }

    @Tag("long")
    @Test
    void everyReleaseWorksWithEveryCodec() {
        var workloads = new ArrayList<Workload>();
        for (ClientRelease release : ClientRelease.values()) {
            CODECS.forEach(codec -> workloads.add(new Workload(release, codec)));
        }
        runAcrossRestarts("java-codecs", workloads);
    }

    private static void runAcrossRestarts(String name, List<Workload> workloads) {
        try (Node node = Node.create(name, Map.of("num.partitions", "4"))) {
            node.format(KIND).start(KIND);
            Map<Workload, Map<String, String>> next = new LinkedHashMap<>();
            workloads.forEach(each -> produce(node, each));

            workloads.forEach(each -> next.put(each, consume(node, each, Map.of(), RECORDS / 3)));
            node.stop().start(KIND);
            next.replaceAll((each, at) -> consume(node, each, at, RECORDS / 3));
            node.kill().start(KIND);
            next.replaceAll((each, at) -> consume(node, each, at, RECORDS - read(at)));

            next.forEach((each, at) -> assertThat(read(at)).as(each.topic()).isEqualTo(RECORDS));
        }
    }

    /// Covers both transaction protocols, because releases before 4.0 use the older one.
    @Tag("long")
    @Test
    void recordsAreCopiedInTransactionsAcrossKills() {
        try (Node node = Node.create("java-copies", Map.of("num.partitions", "4"))) {
            node.format(KIND).start(KIND);
            var original = new NumberedTopic(node.bootstrap(), "original", PARTITIONS, COPIED);
            original.write();

            Map<ClientRelease, Child> killed = new EnumMap<>(ClientRelease.class);
            for (ClientRelease release : ClientRelease.values()) {
                killed.put(
                        release, release.start(node, "Copy", copy(release, original, COPIED / 2)));
            }
            killed.values()
                    .forEach(copier ->
                            assertThat(copier.awaitExit(TIMEOUT)).as(copier::printed).isZero());
            node.kill().start(KIND);
            killed.forEach((release, copier) -> {
                long copied = Long.parseLong(copier.out().strip());
                release.run("Copy", copy(release, original, COPIED - copied));
                original.copiedTo(release.version()).checkCommitted();
            });
        }
    }

    private static Properties copy(ClientRelease release, NumberedTopic original, long count) {
        var task = new Properties();
        task.setProperty("bootstrap.servers", original.bootstrap());
        task.setProperty("from", original.name());
        task.setProperty("to", release.version());
        task.setProperty("partitions", Integer.toString(PARTITIONS));
        task.setProperty("count", Long.toString(count));
        task.setProperty("timeout.ms", Long.toString(TIMEOUT.toMillis()));
        return task;
    }

    private static void produce(Node node, Workload workload) {
        var task = new Properties();
        task.setProperty("bootstrap.servers", node.bootstrap());
        task.setProperty("topic", workload.topic());
        task.setProperty("from", "0");
        task.setProperty("count", Long.toString(RECORDS));
        task.setProperty("partitions", Integer.toString(PARTITIONS));
        task.setProperty("acks", "all");
        task.setProperty("compression.type", workload.codec());
        task.setProperty("linger.ms", "5");
        assertThat(workload.release().run("Produce", task))
                .containsEntry("acknowledged", Long.toString(RECORDS));
    }

    private static Map<String, String> consume(
            Node node, Workload workload, Map<String, String> at, long count) {
        var task = new Properties();
        task.setProperty("bootstrap.servers", node.bootstrap());
        task.setProperty("group.id", "group-" + workload.topic());
        task.setProperty("topic", workload.topic());
        task.setProperty("count", Long.toString(count));
        task.setProperty("partitions", Integer.toString(PARTITIONS));
        task.setProperty("timeout.ms", Long.toString(TIMEOUT.toMillis()));
        task.setProperty("to.end", Boolean.toString(!at.isEmpty() && read(at) + count == RECORDS));
        task.setProperty("max.poll.records", "5000");
        at.forEach((name, value) -> {
            if (name.startsWith("next.")) {
                task.setProperty(name, value);
            }
        });
        return workload.release().run("Consume", task);
    }

    /// Returns the number of records read so far, derived from the next expected record of each
    /// partition.
    private static long read(Map<String, String> at) {
        long read = 0;
        for (int partition = 0; partition < PARTITIONS; partition++) {
            read += (Long.parseLong(at.get("next." + partition)) - partition) / PARTITIONS;
        }
        return read;
    }
}
