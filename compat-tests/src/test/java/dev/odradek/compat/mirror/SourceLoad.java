package dev.odradek.compat.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.traffic.Keeping;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Transactor;
import dev.odradek.compat.traffic.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// The topics and clients of a source: transactions with aborts, compaction, empty partitions, old
/// message formats, and a group that lags.
final class SourceLoad implements AutoCloseable {
    private static final String TRANSACTIONS = "transactions";
    private static final TopicPartition PLAIN = new TopicPartition("plain", 0);
    private static final TopicPartition COMPACTED = new TopicPartition("compacted", 0);
    private static final TopicPartition EMPTIED = new TopicPartition("empty", 0);
    private static final int BATCH_RECORDS = 20;

    private final String source;
    private final short replicas;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final List<TopicPartition> oldFormats = new ArrayList<>();
    private final Contents consumed = new Contents();
    private final Writer writer;
    private final Transactor transactor;

    /// Creates the topics, and starts the producers.
    SourceLoad(SourceCluster cluster, long seed) throws ExecutionException, InterruptedException {
        source = cluster.bootstrap();
        replicas = (short) cluster.size();
        create(PLAIN.topic(), 1, Map.of());
        create(TRANSACTIONS, Transactor.PARTITIONS, Map.of());
        create(EMPTIED.topic(), 2, Map.of());
        create(
                COMPACTED.topic(),
                1,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.ms",
                        "2000",
                        "min.cleanable.dirty.ratio",
                        "0.01"));
        if (cluster.isOld()) {
            for (String format : List.of("0.9.0", "0.10.2")) {
                // Kafka 4 accepts neither of these configs.
                create(
                        "format-" + format,
                        1,
                        Map.of("message.format.version", format, "segment.bytes", "65536"));
                oldFormats.add(new TopicPartition("format-" + format, 0));
            }
        }
        writeBatches(List.of(EMPTIED), "none");
        new Topics(source).deleteRecords(EMPTIED.topic(), 0, BATCH_RECORDS);
        writeBatches(oldFormats, "none");
        writer =
                Writer.start(
                        0,
                        source,
                        Map.of(PLAIN, Keeping.ALL, COMPACTED, Keeping.LAST_OF_KEY),
                        new Writer.Load(100, 60),
                        seed,
                        Map.of("compression.type", "zstd", "linger.ms", 100));
        transactor =
                Transactor.startOnExisting(
                        source, TRANSACTIONS, Clients.of(source).withBackoffMs(50, 200));
    }

    /// Names the replication factor, which has no default before Kafka 2.4.
    private void create(String topic, int count, Map<String, String> configs)
            throws ExecutionException, InterruptedException {
        try (Admin admin = Clients.of(source).admin()) {
            admin.createTopics(List.of(new NewTopic(topic, count, replicas).configs(configs)))
                    .all()
                    .get();
        }
        for (int index = 0; index < count; index++) {
            partitions.add(new TopicPartition(topic, index));
        }
    }

    /// Writes without a producer ID or headers, which the old formats lack.
    private void writeBatches(List<TopicPartition> targets, String codec)
            throws ExecutionException, InterruptedException {
        var sends = new ArrayList<Future<?>>();
        try (var producer =
                Clients.of(source)
                        .with("enable.idempotence", false)
                        .with("compression.type", codec)
                        .textProducer()) {
            for (TopicPartition partition : targets) {
                for (int number = 0; number < BATCH_RECORDS; number++) {
                    sends.add(producer.send(record(partition, codec + number)));
                }
            }
        }
        for (Future<?> send : sends) {
            send.get();
        }
    }

    private static ProducerRecord<String, String> record(TopicPartition partition, String text) {
        return new ProducerRecord<>(partition.topic(), partition.partition(), text, text);
    }

    void awaitCompaction() {
        Await.until(
                "a compacted source",
                () -> Contents.read(source, List.of(COMPACTED)).hasGap(COMPACTED));
    }

    /// Waits for more records, and lets a member of the group consume a few of each partition.
    void advance() throws ExecutionException, InterruptedException {
        writer.check();
        transactor.awaitCommit();
        writeBatches(oldFormats, "gzip");
        try (var member =
                group(source)
                        .with("max.poll.records", 7)
                        .with("max.partition.fetch.bytes", 1024)
                        .consumer()) {
            member.subscribe(uncompacted().stream().map(TopicPartition::topic).distinct().toList());
            for (int poll = 0; poll < 20; poll++) {
                Await.until("records for the group", () -> consumed.poll(member));
            }
            member.commitSync();
        }
    }

    void awaitCopy(String target, Operator operator) {
        operator.awaitCopy(Contents.ends(source, partitions), target);
    }

    /// Shuts down the producers, and returns the source's records.
    Contents finish() throws ExecutionException, InterruptedException {
        writer.finish();
        transactor.finish();
        // Its offset is a record number beyond the partition's end, which a planned stop rejects.
        try (Admin admin = Clients.of(source).admin()) {
            admin.deleteConsumerGroups(List.of(TRANSACTIONS)).all().get();
        }
        return read(source);
    }

    Contents read(String bootstrap) {
        return Contents.read(bootstrap, partitions);
    }

    void assertSameBounds(String target) {
        try (var original = Clients.of(source).consumer();
                var copy = Clients.of(target).consumer()) {
            assertThat(copy.endOffsets(partitions)).isEqualTo(original.endOffsets(partitions));
            assertThat(copy.beginningOffsets(uncompacted()))
                    .isEqualTo(original.beginningOffsets(uncompacted()));
        }
    }

    void assertSameRecords(String target, Contents original) {
        Contents copy = read(target);
        assertEqual(copy, original);
        // Each cluster compacts at its own pace.
        assertThat(copy.lastByKey(COMPACTED)).isEqualTo(original.lastByKey(COMPACTED));
    }

    /// Lets the group consume the rest, and checks that it has received each record once.
    void assertGroupContinues(String target, Contents original) {
        try (var member = group(target).consumer()) {
            consumed.readTo(Contents.ends(target, uncompacted()), member);
        }
        assertEqual(consumed, original);
    }

    /// Commits a record to each partition, with a transactional ID that the source knew as well.
    void assertWritable(String target) {
        Map<TopicPartition, Long> ends = Contents.ends(target, partitions);
        try (var producer =
                Clients.of(target).with("transactional.id", TRANSACTIONS).textProducer()) {
            producer.initTransactions();
            producer.beginTransaction();
            for (TopicPartition partition : partitions) {
                var _ = producer.send(record(partition, "new"));
            }
            producer.commitTransaction();
        }
        Contents contents = read(target);
        ends.forEach((partition, end) ->
                assertThat(contents.of(partition).getLast().offset())
                        .as("%s", partition)
                        .isEqualTo(end));
    }

    private void assertEqual(Contents actual, Contents expected) {
        for (TopicPartition partition : uncompacted()) {
            assertThat(actual.of(partition)).as("%s", partition).isEqualTo(expected.of(partition));
        }
    }

    private List<TopicPartition> uncompacted() {
        return partitions.stream().filter(partition -> !partition.equals(COMPACTED)).toList();
    }

    private static Clients group(String bootstrap) {
        return Contents.readers(bootstrap).with("group.id", "lagging");
    }

    @Override
    public void close() {
        writer.close();
        transactor.close();
    }
}
