package dev.odradek.compat.tiering;

import static dev.odradek.compat.tiering.LostCluster.ORDERS;
import static dev.odradek.compat.tiering.LostCluster.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.store.AivenPlugin;
import dev.odradek.compat.store.S3Proxy;
import dev.odradek.compat.tiering.LostCluster.Entry;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `odradek-restore.sh` rebuilds the topics of a [LostCluster].
@Tag("long")
class RestoreIT {
    private static Path emptyBucket(String name) throws IOException {
        Path bucket = Home.work().resolve(name + "-bucket");
        Folders.deleteTree(bucket);
        return Files.createDirectories(bucket);
    }

    private static Map<String, String> settings(Path bucket) {
        return LostCluster.settings(Map.of("rsm.config.storage.root", bucket.toString()));
    }

    private static String succeeded(Child.Ended ended) {
        assertThat(ended.status()).as("%s", ended.lines()).isZero();
        assertThat(ended.err()).isEmpty();
        return ended.out();
    }

    /// Returns the modification time of each object.
    private static Map<Path, Long> objects(Path bucket) {
        return Folders.walk(bucket).stream()
                .filter(Files::isRegularFile)
                .collect(Collectors.toMap(file -> file, file -> file.toFile().lastModified()));
    }

    @Test
    void restoredTopicsAreServedByEveryReplicaAndSurviveRestarts() throws IOException {
        Path bucket = emptyBucket("restore");
        List<Entry> orders = LostCluster.fill("restore-old", settings(bucket));
        assertThat(orders.getFirst().leaderEpoch()).isLessThan(orders.getLast().leaderEpoch());
        Map<Path, Long> objects = objects(bucket);

        try (var cluster = Cluster.create("restore-new", Shape.combined(3), settings(bucket))) {
            cluster.of(Kind.ODRADEK).format().start();
            String bootstrap = cluster.bootstrap();
            var topics = new Topics(bootstrap);

            Node first = cluster.member(1).node();
            Child.Ended undecided =
                    LostCluster.restore(
                            first, bootstrap, "--config", "internal.segment.bytes=1024");

            assertThat(undecided.status()).as("%s", undecided.lines()).isEqualTo(3);
            assertThat(undecided.out())
                    .contains(
                            "Partition 0: offsets 2 to 8 in 7 segments",
                            "Partition 1: no objects",
                            "Undecided: payments-0@4",
                            "2 of 2 topics restored",
                            "never share a bucket prefix");
            try (var live = Clients.of(bootstrap).with("transactional.id", "live").textProducer()) {
                live.initTransactions();
                live.beginTransaction();
                var _ = live.send(new ProducerRecord<>(PAYMENTS, 0, "live", ""));
                live.flush();
                assertThat(succeeded(LostCluster.restoreCommitted(first, bootstrap)))
                        .containsOnlyOnce("Committed transaction")
                        .contains("payments-0@4");
                live.abortTransaction();
            }
            assertThat(objects(bucket)).containsAllEntriesOf(objects);
            List<Entry> all = LostCluster.checkRestored(bootstrap, orders);
            LostCluster.awaitCopied(topics, ORDERS, 0, 10);

            for (Member member : cluster.members()) {
                member.stop().start();
                topics.awaitInSync(Set.of(ORDERS, PAYMENTS), Duration.ofMinutes(1));
                assertThat(LostCluster.read(bootstrap, ORDERS, 0)).isEqualTo(all);
                assertThat(LostCluster.read(bootstrap, PAYMENTS, 0))
                        .extracting(Entry::key)
                        .isEqualTo(LostCluster.COMMITTED_PAYMENTS);
            }

            assertThat(
                            succeeded(
                                    LostCluster.restore(
                                            cluster.member(1).node(),
                                            bootstrap,
                                            "--topic",
                                            ORDERS,
                                            "--take-ownership")))
                    .contains("Taking ownership of 9 segments");
            topics.delete(ORDERS);
            var _ =
                    Await.until(
                            "the deletion of the owned objects",
                            () -> objects.keySet().stream().filter(Files::exists).count(),
                            left -> left <= objects.size() - 3 * 9);
        }
    }

    @Test
    void leavesOutRecordsThatWereDeletedAfterTheLastCopy() throws IOException {
        Path bucket = emptyBucket("deleted");
        try (Node node = Node.create("deleted-old", settings(bucket))) {
            node.format(Kind.ODRADEK).start(Kind.ODRADEK);
            var topics = new Topics(node.bootstrap());
            topics.create(
                    ORDERS,
                    1,
                    Map.of(
                            "remote.storage.enable",
                            "true",
                            "retention.ms",
                            "-1",
                            "internal.segment.bytes",
                            "8192"));
            LostCluster.write(node.bootstrap(), ORDERS, 0, "a", 20);
            LostCluster.awaitCopied(topics, ORDERS, 0, 4);
            topics.deleteRecords(ORDERS, 0, 3);
            var _ =
                    Await.until(
                            "the upload of the log start offset",
                            () -> objects(bucket).keySet(),
                            files ->
                                    files.stream()
                                            .anyMatch(file ->
                                                    file.toString().endsWith(".odradek-start")));
            node.kill();
        }
        try (Node node = Node.create("deleted-new", settings(bucket))) {
            node.format(Kind.ODRADEK).start(Kind.ODRADEK);
            succeeded(LostCluster.restore(node, node.bootstrap()));
            node.stop().start(Kind.ODRADEK);

            assertThat(LostCluster.read(node.bootstrap(), ORDERS, 0))
                    .extracting(Entry::offset)
                    .startsWith(3L, 4L);
        }
    }

    /// The broker first has the wrong bucket, so the tool gives up before the topics are served.
    @Test
    void resumesAfterAFailureAndLeavesOtherTopicsAlone() throws IOException {
        Path bucket = emptyBucket("resume");
        List<Entry> orders = LostCluster.fill("resume-old", settings(bucket));
        Path link = emptyBucket("resume-link").resolve("root");
        Files.createSymbolicLink(link, emptyBucket("resume-wrong"));
        String[] right = {
            "--override", "rsm.config.storage.root=" + bucket, "--timeout-ms", "5000"
        };

        try (Node node = Node.create("resume-new", settings(link))) {
            node.format(Kind.ODRADEK).start(Kind.ODRADEK);
            var topics = new Topics(node.bootstrap());
            assertThat(LostCluster.restore(node, node.bootstrap()).out())
                    .contains("The bucket has no segments");
            assertThat(
                            succeeded(
                                    LostCluster.restore(
                                            node,
                                            node.bootstrap(),
                                            right[0],
                                            right[1],
                                            "--abort=all",
                                            "--dry-run")))
                    .contains("2 of 2 topics can be restored");
            assertThat(topics.names()).doesNotContain(ORDERS, PAYMENTS);
            topics.create(PAYMENTS, 1, Map.of());

            Child.Ended failed = LostCluster.restore(node, node.bootstrap(), right);

            assertThat(failed.status()).isOne();
            assertThat(failed.out())
                    .contains(
                            "Cannot restore topic payments: the cluster has another topic of this name",
                            "Cannot restore topic orders: broker 1 has not restored partition 0");
            assertThat(node.process().out()).contains("Failed to restore partition orders-");

            node.kill();
            Files.delete(link);
            Files.createSymbolicLink(link, bucket);
            node.start(Kind.ODRADEK);
            topics.delete(PAYMENTS);
            var _ = Await.until("the deletion", topics::names, names -> !names.contains(PAYMENTS));

            assertThat(succeeded(LostCluster.restoreCommitted(node, node.bootstrap())))
                    .contains("Restored topic orders", "Restored topic payments");
            LostCluster.checkRestored(node.bootstrap(), orders);
            assertThat(succeeded(LostCluster.restore(node, node.bootstrap(), "--topic", "ord.*")))
                    .contains("is already in the cluster")
                    .doesNotContain(PAYMENTS);
        }
    }

    @Test
    void kafkaServesRestoredTopicsButCannotRestoreThem() {
        try (var store = S3Proxy.start("restore-kafka-store")) {
            Map<String, String> settings = LostCluster.settings(AivenPlugin.settings(store, 1));
            List<Entry> orders = LostCluster.fill("restore-kafka-old", settings);
            try (var cluster = Cluster.create("restore-kafka-new", Shape.combined(1), settings)) {
                Member member = cluster.member(1);
                AivenPlugin.installKafkaOn(S3Proxy.withoutInstanceMetadata(member.node()));
                cluster.of(Kind.ODRADEK)
                        .format(AivenPlugin.FORMAT_ARGUMENTS.toArray(String[]::new))
                        .of(Kind.KAFKA)
                        .start();
                assertThat(LostCluster.restore(member.node(), cluster.bootstrap()).err())
                        .contains("does not run Odradek");
                member.stop().become(Kind.ODRADEK).start();
                succeeded(LostCluster.restoreCommitted(member.node(), cluster.bootstrap()));

                member.stop().become(Kind.KAFKA).start();

                LostCluster.checkRestored(cluster.bootstrap(), orders);
            }
        }
    }
}
