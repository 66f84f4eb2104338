package dev.odradek.compat.directory;

import static dev.odradek.compat.directory.ClusterView.get;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// Fills a node's data directory with every kind of state, and writes more after the other
/// implementation has taken over. The producers stay open, in the middle of their sequences.
public final class FilledDirectory implements AutoCloseable {
    /// Every codec.
    public static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    static final long FIRST_TIMESTAMP = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
    static final long MIDDLE_TIMESTAMP = FIRST_TIMESTAMP + 1_000;

    private static final int PARTITIONS = 2;
    private static final int RECORDS = 5_000;
    private static final int VALUE_BYTES = 1_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final long SEGMENT_BYTES = 1024 * 1024;

    private static final String STATIC = "static";
    private static final String IN_TRANSACTION = "in-transaction";
    private final Node node;
    private final Random random;
    private final Map<String, KafkaProducer<byte[], byte[]>> producers = new HashMap<>();
    private int rounds;

    /// Returns all groups that the directory may contain.
    static List<String> groups() {
        List<String> groups = new ArrayList<>(List.of(STATIC, IN_TRANSACTION));
        CODECS.forEach(codec -> groups.add("group-" + codec));
        return groups;
    }

    private FilledDirectory(Node node, long seed) {
        this.node = node;
        this.random = new Random(seed);
        System.out.println("directory filled with seed " + seed);
    }

    /// Returns the node settings that [#fill] needs: frequent metadata snapshots, checkpoints and
    /// retention checks.
    public static Map<String, String> settings() {
        return Map.of(
                "auto.create.topics.enable", "false",
                "metadata.log.max.record.bytes.between.snapshots", "3000",
                "log.flush.start.offset.checkpoint.interval.ms", "500",
                "log.retention.check.interval.ms", "500",
                "log.initial.task.delay.ms", "500",
                "log.retention.ms", "-1");
    }

    /// Fills the directory of a running node.
    public static FilledDirectory fill(Node node) {
        return fill(node, true);
    }

    /// Fills the directory of a running node.
    ///
    /// @param withTransactions false for a version that has no transaction coordinator
    static FilledDirectory fill(Node node, boolean withTransactions) {
        var filled = new FilledDirectory(node, Long.getLong("seed", 1));
        try (Admin admin = filled.admin()) {
            filled.topics(admin);
            CODECS.forEach(codec -> filled.produce("codec-" + codec, codec, RECORDS));
            filled.grow(admin);
            filled.produce("deleted", "none", 10);
            get(admin.deleteTopics(List.of("deleted")).all());
            filled.configure(admin);
            CODECS.forEach(codec -> filled.commit("group-" + codec, "codec-" + codec, 700));
            filled.staticMember();
            if (withTransactions) {
                filled.transactions();
            }
            filled.deleteRecords(admin, "codec-none", 2_000);
            filled.produce("emptied", "none", 10);
            filled.deleteRecords(admin, "emptied", 10);
            filled.produce("stamped", "none", 10);
            filled.expireByTime(admin);
            filled.expireBySize(admin);
        }
        filled.awaitSnapshot();
        return filled;
    }

    /// Makes another round of changes through the server that is running now.
    public void writeMore() {
        rounds++;
        try (Admin admin = admin()) {
            for (String codec : CODECS) {
                produce("codec-" + codec, codec, 100);
                commit("group-" + codec, "codec-" + codec, 700 + 50 * rounds);
            }
            create(
                    admin,
                    List.of(new NewTopic("round-" + rounds, Optional.of(2), Optional.empty())));
            produce("round-" + rounds, "none", 20);
            get(
                    admin.createPartitions(Map.of("grown", NewPartitions.increaseTo(3 + rounds)))
                            .all());
            set(
                    admin,
                    ConfigResource.Type.TOPIC,
                    "codec-zstd",
                    "max.message.bytes",
                    2_000_000 + rounds);
            deleteRecords(admin, "codec-none", 2_000 + 100 * rounds);
            expireBySize(admin);
        }
        produce("emptied", "none", 1);
        staticMember();
    }

    /// Returns the directory of a partition's log.
    public Path log(String topic, int partition) {
        return node.dataDirectory().resolve(topic + "-" + partition);
    }

    @Override
    public void close() {
        producers.values().forEach(producer -> producer.close(Duration.ZERO));
    }

    private Admin admin() {
        return Clients.of(node.bootstrap()).admin();
    }

    private void topics(Admin admin) {
        List<NewTopic> topics = new ArrayList<>();
        for (String codec : CODECS) {
            // The smallest segment that Kafka 4 allows.
            topics.add(
                    new NewTopic("codec-" + codec, Optional.of(PARTITIONS), Optional.empty())
                            .configs(Map.of("segment.bytes", "1048576", "retention.ms", "-1")));
        }
        topics.add(new NewTopic("deleted", Optional.of(1), Optional.empty()));
        topics.add(new NewTopic("grown", Optional.of(1), Optional.empty()));
        Map<String, String> small = Map.of("segment.bytes", Long.toString(SEGMENT_BYTES));
        for (String name : List.of("transactional", "hanging", "outgrown")) {
            topics.add(new NewTopic(name, Optional.of(1), Optional.empty()).configs(small));
        }
        topics.add(new NewTopic("outlived", Optional.of(1), Optional.empty()));
        topics.add(new NewTopic("emptied", Optional.of(1), Optional.empty()));
        topics.add(
                new NewTopic("stamped", Optional.of(1), Optional.empty())
                        .configs(Map.of("message.timestamp.type", "LogAppendTime")));
        create(admin, topics);
    }

    /// Creates topics and waits until their leaders respond. Without the wait, a producer's first
    /// batch could be rejected while a later one is accepted. The leader would start from the later
    /// sequence, and the first batch would be permanently out of order.
    private static void create(Admin admin, List<NewTopic> topics) {
        get(admin.createTopics(topics).all());
        topics.forEach(topic -> awaitLeaders(admin, topic.name(), topic.numPartitions()));
    }

    private static void awaitLeaders(Admin admin, String topic, int partitions) {
        for (int partition = 0; partition < partitions; partition++) {
            var at = new TopicPartition(topic, partition);
            Await.until("a leader of " + at, () -> hasLeader(admin, at));
        }
    }

    private static boolean hasLeader(Admin admin, TopicPartition partition) {
        try {
            admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .all()
                    .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException _) {
            return false;
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError("No ListOffsets response for " + partition, e);
        }
    }

    private void grow(Admin admin) {
        produce("grown", "none", 10);
        get(admin.createPartitions(Map.of("grown", NewPartitions.increaseTo(3))).all());
        awaitLeaders(admin, "grown", 3);
        close(producers.remove("grown"));
        produce("grown", "none", 30);
    }

    private void configure(Admin admin) {
        set(admin, ConfigResource.Type.TOPIC, "codec-gzip", "max.message.bytes", 2_000_000);
        set(admin, ConfigResource.Type.TOPIC, "grown", "retention.ms", 86_400_000_000L);
        set(admin, ConfigResource.Type.BROKER, "1", "log.cleaner.threads", 2);
        set(admin, ConfigResource.Type.BROKER, "", "message.max.bytes", 1_500_000);
    }

    private static void set(
            Admin admin, ConfigResource.Type type, String name, String key, long value) {
        var entry = new ConfigEntry(key, Long.toString(value));
        get(
                admin.incrementalAlterConfigs(
                                Map.of(
                                        new ConfigResource(type, name),
                                        List.of(
                                                new AlterConfigOp(
                                                        entry, AlterConfigOp.OpType.SET))))
                        .all());
    }

    /// Writes `count` records over all partitions with the topic's producer, which stays open.
    private void produce(String topic, String codec, int count) {
        KafkaProducer<byte[], byte[]> producer =
                producers.computeIfAbsent(topic, _ -> producer(Map.of("compression.type", codec)));
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        int partitions = producer.partitionsFor(topic).size();
        for (int n = 0; n < count; n++) {
            var record =
                    new ProducerRecord<>(
                            topic,
                            n % partitions,
                            FIRST_TIMESTAMP + n,
                            bytes(8),
                            bytes(VALUE_BYTES));
            if (n % 10 == 0) {
                record.headers()
                        .add("round", Integer.toString(rounds).getBytes(StandardCharsets.UTF_8));
            }
            sent.add(producer.send(record));
        }
        sent.forEach(FilledDirectory::acknowledged);
    }

    /// Lowers `retention.ms` after producing, so that retention deletes all records of a topic.
    private void expireByTime(Admin admin) {
        produce("outlived", "none", 100);
        set(
                admin,
                ConfigResource.Type.TOPIC,
                "outlived",
                "retention.ms",
                Duration.ofMinutes(30).toMillis());
        awaitStart(admin, "outlived", () -> 100);
    }

    /// Sets `retention.bytes` and waits until retention has deleted the oldest segments of a topic.
    private void expireBySize(Admin admin) {
        produce("outgrown", "none", 2_500);
        set(admin, ConfigResource.Type.TOPIC, "outgrown", "retention.bytes", SEGMENT_BYTES);
        awaitStart(admin, "outgrown", this::startOfOutgrown);
    }

    /// Returns the base offset of the first segment, or -1 while retention has more to delete.
    private long startOfOutgrown() {
        // List only names, because files may be deleted concurrently.
        String[] names = log("outgrown", 0).toFile().list((_, name) -> name.endsWith(".log"));
        if (names == null || names.length == 0) {
            return -1;
        }
        Arrays.sort(names);
        long bytesAfterFirst = 0;
        for (int i = 1; i < names.length; i++) {
            bytesAfterFirst += log("outgrown", 0).resolve(names[i]).toFile().length();
        }
        return bytesAfterFirst >= SEGMENT_BYTES ? -1 : Long.parseLong(names[0].replace(".log", ""));
    }

    private static void awaitStart(Admin admin, String topic, LongSupplier expected) {
        var at = new TopicPartition(topic, 0);
        Await.until(
                "retention to advance the log start offset of " + topic,
                () ->
                        get(admin.listOffsets(Map.of(at, OffsetSpec.earliest()))
                                                .partitionResult(at))
                                        .offset()
                                == expected.getAsLong());
    }

    /// Writes committed and aborted transactions across several segments, interleaved with other
    /// records, and leaves one transaction open.
    private void transactions() {
        try (var producer =
                        producer(Map.of("transactional.id", "writer", "compression.type", "lz4"));
                var group = consumer(Map.of("group.id", IN_TRANSACTION))) {
            producer.initTransactions();
            for (int transaction = 0; transaction < 8; transaction++) {
                producer.beginTransaction();
                for (int n = 0; n < 40; n++) {
                    acknowledged(producer.send(transactional("transactional", n, 10_000)));
                }
                produce("transactional", "none", 3);
                producer.sendOffsetsToTransaction(
                        Map.of(
                                new TopicPartition("transactional", 0),
                                new OffsetAndMetadata(transaction)),
                        group.groupMetadata());
                if (transaction % 2 == 0) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        KafkaProducer<byte[], byte[]> hanging =
                producer(
                        Map.of(
                                "transactional.id",
                                "hanging",
                                "transaction.timeout.ms",
                                Long.toString(Duration.ofMinutes(15).toMillis())));
        producers.put("hanging in a transaction", hanging);
        hanging.initTransactions();
        hanging.beginTransaction();
        acknowledged(hanging.send(transactional("hanging", 0, 100)));
        hanging.abortTransaction();
        produce("hanging", "none", 5);
        hanging.beginTransaction();
        acknowledged(hanging.send(transactional("hanging", 1, 100)));
        produce("hanging", "none", 5);
    }

    private ProducerRecord<byte[], byte[]> transactional(String topic, int n, int valueBytes) {
        return new ProducerRecord<>(topic, 0, FIRST_TIMESTAMP + n, bytes(8), bytes(valueBytes));
    }

    private KafkaProducer<byte[], byte[]> producer(Map<String, String> settings) {
        return Clients.of(node.bootstrap())
                .with(settings)
                .with("acks", "all")
                .with("linger.ms", "5")
                .with("batch.size", "20000")
                .with("reconnect.backoff.max.ms", "200")
                .producer();
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        // Make part of the value compressible, so that the codecs have an effect.
        Arrays.fill(bytes, 0, length / 5, (byte) 'a');
        return bytes;
    }

    private static void acknowledged(Future<RecordMetadata> sent) {
        try {
            sent.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError("a record was not acknowledged: " + e, e);
        }
    }

    private void commit(String group, String topic, long offset) {
        try (var consumer = consumer(Map.of("group.id", group))) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                var at = new TopicPartition(topic, partition);
                consumer.assign(List.of(at));
                consumer.commitSync(
                        Map.of(at, new OffsetAndMetadata(offset, Optional.of(0), "by " + group)));
            }
        }
    }

    /// Joins a group as a static member, which closes without sending LeaveGroup.
    private void staticMember() {
        try (var consumer =
                consumer(
                        Map.of(
                                "group.id", STATIC,
                                "group.instance.id", "instance",
                                "session.timeout.ms", "1500000"))) {
            consumer.subscribe(List.of("grown"));
            Await.until(
                    "an assignment",
                    () -> {
                        consumer.poll(Duration.ofMillis(100));
                        return !consumer.assignment().isEmpty();
                    });
            consumer.commitSync();
        }
    }

    private KafkaConsumer<byte[], byte[]> consumer(Map<String, String> settings) {
        return Clients.of(node.bootstrap())
                .with(settings)
                .with("enable.auto.commit", "false")
                .with("auto.offset.reset", "earliest")
                .consumer();
    }

    /// Deletes records and waits until the log start offset is checkpointed, so that they do not
    /// reappear after a kill.
    private void deleteRecords(Admin admin, String topic, long before) {
        var at = new TopicPartition(topic, 0);
        get(admin.deleteRecords(Map.of(at, RecordsToDelete.beforeOffset(before))).all());
        Path checkpoint = node.dataDirectory().resolve("log-start-offset-checkpoint");
        Await.until(
                "the log start offset in " + checkpoint,
                () -> read(checkpoint).contains(topic + " 0 " + before));
    }

    private void awaitSnapshot() {
        Path metadata = node.dataDirectory().resolve("__cluster_metadata-0");
        Await.until(
                "a metadata snapshot",
                () ->
                        Folders.walk(metadata).stream()
                                .map(file -> file.getFileName().toString())
                                .anyMatch(name ->
                                        name.endsWith(".checkpoint")
                                                && !name.startsWith("00000000000000000000")));
    }

    private static String read(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void close(@Nullable KafkaProducer<byte[], byte[]> producer) {
        if (producer != null) {
            producer.close(TIMEOUT);
        }
    }
}
