package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.RoundTrip;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/runbook-disks.md`. The data disks of broker 3 are small
/// tmpfs mounts in its machine's mount namespace.
@Tag("long")
class RunbookDisksPageIT {
    private static final String INTRODUCTION = "Failed, full and stalled disks";
    private static final String FAILED = "Replace a failed disk";
    private static final String FULL = "Free space on a full disk";
    private static final String STALLED = "Handle a stalled disk";
    private static final String SETTINGS =
            """
            offsets.topic.num.partitions=4
            log.retention.check.interval.ms=500
            log.initial.task.delay.ms=0
            log.segment.delete.delay.ms=0
            """;
    private static final int DISK_BYTES = 32 << 20;
    private static final int RECORD_BYTES = 200_000;

    @Test
    void recoversFromOfflineFailedAndFullDisks() throws Exception {
        Page page = Page.read("operating/runbook-disks.md");
        assertThat(page.headings()).containsExactly(INTRODUCTION, FAILED, FULL, STALLED);
        try (var cluster = PageCluster.secured("runbook-disks-page")) {
            PackagedMachine broker = cluster.machine(3);
            mountEmptyDisk(broker, "/data/1");
            mountEmptyDisk(broker, "/data/2");
            cluster.setUp(SETTINGS, "");
            cluster.create(new NewTopic("orders", 4, (short) 3));
            RoundTrip.check(cluster.clients(), "orders", List.of("before"));
            broker.follow(page.blocks(INTRODUCTION));

            // The page's commands apply once a stalled directory is offline, whatever the cause.
            takeOffline(cluster, "first");
            broker.run("rm /data/2/logs; mv /data/2/away /data/2/logs");
            broker.follow(page.blocks(STALLED));
            assertRecovered(cluster);

            takeOffline(cluster, "second");
            broker.follow(page.blocks(FAILED).subList(0, 2));
            mountEmptyDisk(broker, "/data/2");
            broker.run(page.blocks(FAILED).getLast());
            assertRecovered(cluster);

            fillAndFreeDisk(page, cluster);
            RoundTrip.check(cluster.clients(), "orders", List.of("before", "after"));
        }
    }

    private static void mountEmptyDisk(PackagedMachine machine, String path) {
        machine.run(
                "mkdir -p %s; mount -t tmpfs -o size=%d disk %s".formatted(path, DISK_BYTES, path));
    }

    /// Replaces a log directory with a file, which the broker notices when it creates a replica.
    private static void takeOffline(PageCluster cluster, String topic) throws Exception {
        cluster.machine(3).run("mv /data/2/logs /data/2/away; touch /data/2/logs");
        cluster.create(new NewTopic(topic, 6, (short) 3));
        Await.until("a directory is offline", () -> offlineDirectories(cluster) == 1);
    }

    private static void assertRecovered(PageCluster cluster) throws Exception {
        cluster.awaitIsr("orders", 1, 2, 3);
        assertThat(offlineDirectories(cluster)).isZero();
    }

    private static long offlineDirectories(PageCluster cluster) throws Exception {
        try (Admin admin = cluster.admin()) {
            return admin.describeLogDirs(List.of(3)).allDescriptions().get().values().stream()
                    .flatMap(directories -> directories.values().stream())
                    .filter(directory -> directory.error() != null)
                    .count();
        }
    }

    private static void fillAndFreeDisk(Page page, PageCluster cluster) throws Exception {
        cluster.create(
                new NewTopic("clicks", Map.of(0, List.of(3)))
                        .configs(Map.of("segment.bytes", "1048576", "min.insync.replicas", "1")));
        RoundTrip.check(cluster.clients(), "clicks", List.of("first"));
        var clients = cluster.clients().with("retries", 0).with("enable.idempotence", false);
        var record = new ProducerRecord<byte[], byte[]>("clicks", new byte[RECORD_BYTES]);
        try (var producer = clients.producer()) {
            assertThatThrownBy(() -> fill(producer, record))
                    .hasRootCauseInstanceOf(KafkaStorageException.class);

            // The limit is scaled down with the disk.
            cluster.machine(3).run(page.blocks(FULL).getFirst().replace("1000000000", "1000000"));
            Await.until("appends succeed", () -> isAccepted(producer, record));
            cluster.machine(3).run(page.blocks(FULL).getLast());
        }
        assertThat(offlineDirectories(cluster)).isZero();
    }

    private static void fill(
            KafkaProducer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record)
            throws ExecutionException, InterruptedException {
        for (int bytes = 0; bytes <= DISK_BYTES; bytes += RECORD_BYTES) {
            producer.send(record).get();
        }
    }

    private static boolean isAccepted(
            KafkaProducer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record)
            throws InterruptedException {
        try {
            producer.send(record).get();
            return true;
        } catch (ExecutionException e) {
            assertThat(e).hasRootCauseInstanceOf(KafkaStorageException.class);
            return false;
        }
    }
}
