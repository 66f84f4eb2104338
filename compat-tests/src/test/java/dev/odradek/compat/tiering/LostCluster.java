package dev.odradek.compat.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.store.S3Proxy;
import dev.odradek.compat.traffic.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// A cluster that fills a bucket and is then destroyed, and the clients that compare a restored
/// cluster with it. Each record fills a segment, so all but the last of a partition are copied.
final class LostCluster {
    static final String ORDERS = "orders";
    static final String PAYMENTS = "payments";

    static final List<String> COMMITTED_PAYMENTS =
            List.of("committed", "undecided0", "undecided1", "undecided2");

    private static final String PADDING = "x".repeat(600);
    private static final long MONTH_MS = Duration.ofDays(30).toMillis();
    static final Map<String, String> TOPIC_CONFIGS =
            Map.of(
                    "remote.storage.enable",
                    "true",
                    "internal.segment.bytes",
                    "1024",
                    "retention.ms",
                    "-1");

    /// A record as a consumer receives it.
    record Entry(long offset, int leaderEpoch, String key) {}

    private LostCluster() {}

    /// Returns the settings of a broker whose tasks run promptly.
    static Map<String, String> settings(Map<String, String> store) {
        var settings = new HashMap<>(store);
        settings.put("remote.log.storage.system.enable", "true");
        settings.put("rlmm.config.remote.log.metadata.topic.num.partitions", "3");
        settings.put("remote.log.manager.task.interval.ms", "200");
        settings.put("log.retention.check.interval.ms", "200");
        settings.put("log.initial.task.delay.ms", "0");
        return settings;
    }

    /// Leaves these records in the bucket, all older than the default retention:
    ///
    /// | partition | content |
    /// | --- | --- |
    /// | orders-0 | offsets 2 to 8, in two leader epochs; 0 and 1 were deleted |
    /// | orders-1 | nothing |
    /// | orders-2 | offsets 0 to 1 |
    /// | payments-0 | a committed, an aborted and a transaction without its marker |
    ///
    /// @return the copied records of orders-0
    static List<Entry> fill(String name, Map<String, String> settings) {
        try (Node node = S3Proxy.withoutInstanceMetadata(Node.create(name, settings))) {
            node.format(Kind.ODRADEK).start(Kind.ODRADEK);
            var topics = new Topics(node.bootstrap());
            topics.create(ORDERS, 3, TOPIC_CONFIGS);
            topics.create(PAYMENTS, 1, TOPIC_CONFIGS);
            write(node.bootstrap(), ORDERS, 0, "a", 5);
            topics.deleteRecords(ORDERS, 0, 2);
            node.stop().start(Kind.ODRADEK);
            write(node.bootstrap(), ORDERS, 0, "b", 5);
            write(node.bootstrap(), ORDERS, 2, "c", 3);
            transact(node.bootstrap());
            awaitCopied(topics, ORDERS, 0, 8);
            awaitCopied(topics, ORDERS, 2, 1);
            awaitCopied(topics, PAYMENTS, 0, 6);
            List<Entry> orders = read(node.bootstrap(), ORDERS, 0);
            node.kill();
            Folders.deleteTree(node.dataDirectory());
            return orders.subList(0, orders.size() - 1);
        }
    }

    static void awaitCopied(Topics topics, String topic, int partition, long offset) {
        var _ =
                Await.until(
                        "offset %d of %s-%d to be copied".formatted(offset, topic, partition),
                        () -> topics.lastTiered(topic, partition),
                        last -> last >= offset);
    }

    private static void send(
            KafkaProducer<String, String> producer, String topic, int partition, String key) {
        var record =
                new ProducerRecord<>(
                        topic, partition, System.currentTimeMillis() - MONTH_MS, key, PADDING);
        Future<?> sent = producer.send(record);
        producer.flush();
        assertThat(sent).succeedsWithin(Duration.ZERO);
    }

    /// Writes the keys `prefix0`, `prefix1` and so on with a new idempotent producer.
    static void write(String bootstrap, String topic, int partition, String prefix, int count) {
        try (var producer = Clients.of(bootstrap).textProducer()) {
            for (int i = 0; i < count; i++) {
                send(producer, topic, partition, prefix + i);
            }
        }
    }

    private static void transact(String bootstrap) {
        try (var producer =
                Clients.of(bootstrap).with("transactional.id", "payer").textProducer()) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, PAYMENTS, 0, "committed");
            producer.commitTransaction();
            producer.beginTransaction();
            send(producer, PAYMENTS, 0, "aborted");
            producer.abortTransaction();
            producer.beginTransaction();
            List.of("undecided0", "undecided1", "undecided2")
                    .forEach(key -> send(producer, PAYMENTS, 0, key));
            producer.commitTransaction();
        }
    }

    /// Reads the committed records up to the log end offset, which an open transaction prevents.
    static List<Entry> read(String bootstrap, String topic, int index) {
        var partition = new TopicPartition(topic, index);
        long end = new Topics(bootstrap).end(topic, index);
        var entries = new ArrayList<Entry>();
        var clients =
                Clients.of(bootstrap)
                        .with("isolation.level", "read_committed")
                        .with("auto.offset.reset", "none")
                        .with("fetch.max.wait.ms", 50);
        try (var consumer = clients.textConsumer()) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            var _ =
                    Await.until(
                            "the end of " + partition,
                            () -> {
                                for (var record : consumer.poll(Duration.ofMillis(100))) {
                                    assertThat(record.value()).isEqualTo(PADDING);
                                    entries.add(
                                            new Entry(
                                                    record.offset(),
                                                    record.leaderEpoch().orElse(-1),
                                                    record.key()));
                                }
                                return consumer.position(partition);
                            },
                            position -> position >= end);
        }
        return entries;
    }

    /// Checks the restored records, and that new ones follow them.
    static List<Entry> checkRestored(String bootstrap, List<Entry> orders) {
        assertThat(read(bootstrap, ORDERS, 0)).isEqualTo(orders);
        assertThat(read(bootstrap, PAYMENTS, 0))
                .extracting(Entry::key)
                .isEqualTo(COMMITTED_PAYMENTS);
        assertThat(new Topics(bootstrap).end(ORDERS, 1)).isZero();

        write(bootstrap, ORDERS, 0, "new", 3);

        List<Entry> all = read(bootstrap, ORDERS, 0);
        assertThat(all).startsWith(orders.toArray(Entry[]::new)).hasSize(orders.size() + 3);
        assertThat(all.get(orders.size()).offset()).isEqualTo(9);
        assertThat(all.getLast().leaderEpoch()).isGreaterThan(orders.getLast().leaderEpoch());
        return all;
    }

    /// Like [#restore], and commits the transaction without a marker, as its producer did.
    static Child.Ended restoreCommitted(Node node, String bootstrap) {
        return restore(node, bootstrap, "--commit", "all");
    }

    /// Runs `odradek-restore.sh` with the properties of a node.
    static Child.Ended restore(Node node, String bootstrap, String... options) {
        var command =
                new ArrayList<>(
                        List.of(
                                Home.checkout().resolve("bin/odradek-restore.sh").toString(),
                                node.propertiesFile().toString(),
                                "--bootstrap-server",
                                bootstrap));
        command.addAll(List.of(options));
        return Child.run(
                node.directory().resolve("restore"),
                Map.of("AWS_EC2_METADATA_DISABLED", "true"),
                command);
    }
}
