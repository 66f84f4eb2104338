package dev.odradek.compat.recovery;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.traffic.ClusterAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// Writes plain, compacted and transactional partitions and a group's offsets, in small segments.
final class Content implements AutoCloseable {
    static final String GROUP = "billing";
    static final String ABORTED = "aborted";
    static final TopicPartition OFFSETS = new TopicPartition("__consumer_offsets", 0);
    static final TopicPartition CONSUMED = new TopicPartition("plain", 0);

    private static final int PARTITIONS = 4;
    private static final int ROUNDS = 24;
    private static final List<String> TOPICS = List.of("plain", "compacted", "transactional");
    private static final List<String> COMPACTED = List.of("compacted", OFFSETS.topic());
    private static final String SEGMENT_BYTES = "internal.segment.bytes";
    private static final String LAG = "min.compaction.lag.ms";
    private static final String ONE_DAY = "86400000";

    private final RandomGenerator random;
    private final ClusterAdmin cluster;
    private final Admin admin;
    private final KafkaProducer<String, String> plain;
    private final KafkaProducer<String, String> transactional;
    private int round;

    Content(String bootstrap, RandomGenerator random) {
        var clients = Clients.of(bootstrap).withBackoffMs(5, 100);
        this.random = random;
        this.cluster = new ClusterAdmin(bootstrap);
        this.admin = clients.admin();
        this.plain = clients.textProducer();
        this.transactional = clients.with("transactional.id", "writer").textProducer();
    }

    static List<TopicPartition> partitions() {
        var all = new ArrayList<>(List.of(OFFSETS));
        TOPICS.forEach(topic ->
                IntStream.range(0, PARTITIONS)
                        .forEach(index -> all.add(new TopicPartition(topic, index))));
        return all;
    }

    void create() {
        TOPICS.forEach(topic -> create(topic, PARTITIONS));
        create(OFFSETS.topic(), 1);
        transactional.initTransactions();
    }

    private void create(String topic, int partitions) {
        String policy = COMPACTED.contains(topic) ? "compact" : "delete";
        cluster.create(
                topic,
                partitions,
                List.of(List.of(1)),
                Map.of(
                        SEGMENT_BYTES,
                        "1024",
                        "cleanup.policy",
                        policy,
                        LAG,
                        ONE_DAY,
                        "index.interval.bytes",
                        "300"));
    }

    void write() throws Exception {
        for (int until = round + ROUNDS; round < until; ) {
            boolean commits = random.nextBoolean();
            transactional.beginTransaction();
            for (int i = random.nextInt(1, 7); i > 0; i--) {
                writeRound(commits);
            }
            if (commits) {
                transactional.commitTransaction();
            } else {
                transactional.abortTransaction();
            }
        }
        Await.until(
                "the last markers",
                () ->
                        admin.describeTransactions(List.of("writer"))
                                .description("writer")
                                .get()
                                .topicPartitions()
                                .isEmpty());
    }

    private void writeRound(boolean commits) throws Exception {
        var sent = new ArrayList<Future<RecordMetadata>>();
        for (int index = 0; index < PARTITIONS; index++) {
            String key = "key-" + random.nextInt(2 + 8 * index);
            String value = round + ".".repeat(random.nextInt(100));
            sent.add(plain.send(new ProducerRecord<>("plain", index, key, value)));
            sent.add(plain.send(new ProducerRecord<>("compacted", index, key, value)));
            sent.add(
                    transactional.send(
                            new ProducerRecord<>(
                                    "transactional",
                                    index,
                                    key,
                                    commits ? value : ABORTED + value)));
        }
        for (var each : sent) {
            each.get();
        }
        admin.alterConsumerGroupOffsets(GROUP, Map.of(CONSUMED, new OffsetAndMetadata(++round)))
                .all()
                .get();
    }

    /// Lets the cleaner merge segments once, and then keeps it from changing them again.
    void compact(List<Path> logDirs) {
        configureCompacted(Map.of(LAG, "0", SEGMENT_BYTES, "2048"));
        Await.until("the cleaner", () -> cleanedLogs(logDirs) == PARTITIONS + 1);
        configureCompacted(Map.of(LAG, ONE_DAY));
    }

    private void configureCompacted(Map<String, String> configs) {
        COMPACTED.forEach(topic ->
                cluster.set(new ConfigResource(ConfigResource.Type.TOPIC, topic), configs));
    }

    private static long cleanedLogs(List<Path> logDirs) throws IOException {
        long count = 0;
        for (Path logDir : logDirs) {
            Path checkpoint = logDir.resolve("cleaner-offset-checkpoint");
            if (Files.exists(checkpoint)) {
                count +=
                        Files.readAllLines(checkpoint).stream()
                                .filter(line -> line.matches("\\S+ \\d+ [1-9]\\d*"))
                                .count();
            }
        }
        return count;
    }

    @Override
    public void close() {
        plain.close(Duration.ZERO);
        transactional.close(Duration.ZERO);
        admin.close(Duration.ZERO);
        cluster.close();
    }
}
