package dev.odradek.compat.mirror;

import static dev.odradek.compat.mirror.Operator.COPY;
import static dev.odradek.compat.mirror.Operator.LOST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.StockTool;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Mirrors into targets that have tiered storage or Kafka nodes, or that lose their source.
@Tag("long")
class MirrorTargetIT {
    private static final String TOPIC = "orders";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

    @AutoClose
    private final Node source =
            Node.create("mirror-target-source", Map.of("log.cleaner.backoff.ms", "200"));

    private final Topics originals = new Topics(source.bootstrap());
    private final long startMs = System.currentTimeMillis();
    private int written;

    @BeforeEach
    void startSource() {
        source.format(Kind.ODRADEK, List.of("--standalone", "-t", SourceCluster.ID))
                .start(Kind.ODRADEK);
        originals.create(TOPIC, 1, Map.of());
    }

    @Test
    void tiersGapsAndTransactions(@TempDir Path store) throws Exception {
        var settings =
                Map.of(
                        "remote.log.storage.system.enable", "true",
                        "rsm.config.storage.root", store.toString(),
                        "rlmm.config.remote.log.metadata.topic.num.partitions", "1",
                        "rlmm.config.remote.log.metadata.topic.replication.factor", "1",
                        "remote.log.manager.task.interval.ms", "200",
                        "log.retention.check.interval.ms", "200",
                        "log.initial.task.delay.ms", "200",
                        "log.local.retention.ms", "1000");
        try (var node = Node.create("mirror-target-tiered", settings);
                var operator = operator(node.bootstrap());
                var producer = transactionalProducer()) {
            String target = node.format(Kind.ODRADEK).start(Kind.ODRADEK).bootstrap();
            var copies = new Topics(target);
            writeWithGaps(producer);
            operator.follow(COPY);
            awaitCopy(operator, target);

            copies.set(TOPIC, "remote.storage.enable", "true");
            long middle = originals.end(TOPIC, 0);
            abortAndCommit(producer);
            awaitCopy(operator, target);
            awaitTiered(copies);
            assertThat(records(target)).isEqualTo(records(source.bootstrap()));

            originals.deleteRecords(TOPIC, 0, middle + 1);
            Await.until(
                    "the source's log start",
                    () -> copies.start(TOPIC, 0),
                    start -> start == middle + 1);
            node.stop().start(Kind.ODRADEK);
            abortAndCommit(producer);
            operator.switchClients();

            assertThat(write(target)).isEqualTo(write(source.bootstrap()));
            awaitTiered(copies);
            assertThat(records(target)).isEqualTo(records(source.bootstrap()));
        }
    }

    @Test
    void waitsWhileKafkaLeads() throws Exception {
        var shape = new Shape(List.of(Shape.Role.COMBINED, Shape.Role.BROKER), Shape.Voters.STATIC);
        try (var cluster = Cluster.create("mirror-target-mixed", shape, Map.of());
                var operator = operator(cluster.bootstrap());
                var producer = transactionalProducer()) {
            String target =
                    cluster.of(Kind.ODRADEK)
                            .format()
                            .of(Kind.ODRADEK, Kind.KAFKA)
                            .start()
                            .bootstrap();
            var copies = new Topics(target);
            abortAndCommit(producer);
            operator.follow(COPY);
            for (var member : cluster.members()) {
                var view = new Topics(member.node().bootstrap());
                Await.until("the mirror", () -> view.names().contains(TOPIC));
            }
            copies.moveLeadersFrom(TOPIC, 2);
            awaitCopy(operator, target);

            copies.moveLeadersFrom(TOPIC, 1);
            Await.until("Kafka to lead", () -> copies.leaders(TOPIC).contains(2));
            assertThat(records(target)).isEqualTo(records(source.bootstrap()));
            assertThatThrownBy(() -> write(target))
                    .hasCauseInstanceOf(RecordTooLargeException.class);
            abortAndCommit(producer);
            assertThat(operator.describe()).contains("broker 2 cannot mirror");

            copies.moveLeadersFrom(TOPIC, 2);
            awaitCopy(operator, target);
            operator.switchClients();
            assertThat(write(target)).isEqualTo(write(source.bootstrap()));
            assertThat(records(target)).isEqualTo(records(source.bootstrap()));
        }
    }

    @Test
    void stopsByHandWithOnlyKafka() throws Exception {
        try (var node = Node.create("mirror-target-by-hand", Map.of());
                var producer = transactionalProducer()) {
            String target = node.format(Kind.ODRADEK).start(Kind.ODRADEK).bootstrap();
            abortAndCommit(producer);
            long firstOpen = begin(producer);
            try (var operator = operator(target)) {
                operator.follow(COPY);
                awaitCopy(operator, target);
            }
            producer.abortTransaction();
            node.stop().start(Kind.KAFKA);
            assertThatThrownBy(() -> write(target))
                    .hasCauseInstanceOf(RecordTooLargeException.class);

            tool("configs", target, "--alter --delete-config max.message.bytes");
            assertThat(tool("transactions", target, "describe-producers --partition 0"))
                    .containsPattern("\\s" + firstOpen + "\\s*$");
            tool("transactions", target, "abort --partition 0 --start-offset " + firstOpen);

            assertThat(write(target)).isEqualTo(write(source.bootstrap()));
            assertThat(records(target)).isEqualTo(records(source.bootstrap()));
        }
    }

    @Test
    void abortsOpenTransactionWhenSourceIsLost() throws Exception {
        try (var node = Node.create("mirror-target-standby", Map.of());
                var operator = operator(node.bootstrap());
                var producer = transactionalProducer()) {
            String target = node.format(Kind.ODRADEK).start(Kind.ODRADEK).bootstrap();
            abortAndCommit(producer);
            var committed = records(source.bootstrap());
            begin(producer);
            operator.follow(COPY);
            awaitCopy(operator, target);
            source.kill();
            producer.close(Duration.ZERO);

            operator.follow(LOST);

            assertThat(records(target)).isEqualTo(committed);
            assertThat(write(target)).isEqualTo(records(target).getLast().offset());
        }
    }

    private static String tool(String name, String bootstrap, String arguments) {
        String line = "--bootstrap-server %s %s --topic %s".formatted(bootstrap, arguments, TOPIC);
        return StockTool.run(name, line.split(" ")).succeeded();
    }

    private Operator operator(String target) throws IOException {
        return new Operator(source.directory(), Clients.of(source.bootstrap()), Clients.of(target));
    }

    private void awaitCopy(Operator operator, String target) {
        operator.awaitCopy(Map.of(PARTITION, originals.end(TOPIC, 0)), target);
    }

    private static void awaitTiered(Topics copies) {
        long end = copies.end(TOPIC, 0);
        Await.within(Duration.ofMinutes(1))
                .until(
                        "the disk to hold nothing before offset " + end,
                        () -> copies.localStart(TOPIC, 0),
                        start -> start >= end);
    }

    /// Compacts the topic only for a while, because a compacted topic cannot be tiered.
    private void writeWithGaps(KafkaProducer<String, String> producer) {
        originals.set(TOPIC, "segment.ms", "100");
        originals.set(TOPIC, "cleanup.policy", "compact");
        Await.until(
                "a compacted source",
                () -> {
                    abortAndCommit(producer);
                    return records(source.bootstrap()).size() < written / 2;
                });
        originals.set(TOPIC, "cleanup.policy", "delete");
    }

    private KafkaProducer<String, String> transactionalProducer() {
        var producer =
                Clients.of(source.bootstrap())
                        .with("transactional.id", TOPIC)
                        .with("transaction.timeout.ms", 600_000)
                        .textProducer();
        producer.initTransactions();
        return producer;
    }

    private void abortAndCommit(KafkaProducer<String, String> producer)
            throws ExecutionException, InterruptedException {
        begin(producer);
        producer.abortTransaction();
        begin(producer);
        producer.commitTransaction();
    }

    /// Opens a transaction of three batches, of which compaction removes the second, and returns
    /// its first offset.
    private long begin(KafkaProducer<String, String> producer)
            throws ExecutionException, InterruptedException {
        producer.beginTransaction();
        long first = send(producer, "key-" + written);
        send(producer, "repeated");
        send(producer, "repeated");
        return first;
    }

    private long send(KafkaProducer<String, String> producer, String key)
            throws ExecutionException, InterruptedException {
        return producer.send(new ProducerRecord<>(TOPIC, key, "value-" + written++)).get().offset();
    }

    /// Writes the same record to either cluster, and returns its offset.
    private long write(String bootstrap) throws ExecutionException, InterruptedException {
        try (var producer = Clients.of(bootstrap).textProducer()) {
            return producer.send(new ProducerRecord<>(TOPIC, 0, startMs, "new", "new"))
                    .get()
                    .offset();
        }
    }

    private static List<Contents.Received> records(String bootstrap) {
        return Contents.read(bootstrap, List.of(PARTITION)).of(PARTITION);
    }
}
