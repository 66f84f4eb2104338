package dev.odradek.compat.settings;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.StockTool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Dynamic log settings apply to existing topics, whether they are set for a topic, for one broker
/// or for all brokers.
@SuppressWarnings("NullAway.Init") // start() sets them
class SettingsAtRunTimeIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    // Apache Kafka checks for directories to delete once a minute by default.
    private static final Duration TIMEOUT = Duration.ofSeconds(150);
    // A change is acknowledged when the controller has committed it; the broker applies it later.
    private static final Await.Wait WAIT = Await.within(TIMEOUT).everyMs(20);
    private static final String ALL_BROKERS = "";
    private static final int SEGMENT_BYTES = 1024 * 1024;

    private static Node node;
    private static Admin admin;
    private static KafkaProducer<byte[], byte[]> producer;

    @BeforeAll
    static void start() {
        node =
                Node.create(
                        "settings-at-run-time",
                        Map.of(
                                "producer.id.expiration.check.interval.ms", "200",
                                "log.retention.check.interval.ms", "200",
                                "log.initial.task.delay.ms", "200"));
        node.format(KIND).start(KIND);
        admin = Clients.of(node.bootstrap()).admin();
        producer = producer();
    }

    @AfterAll
    static void stop() {
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
        node.close();
    }

    private static KafkaProducer<byte[], byte[]> producer() {
        return Clients.of(node.bootstrap()).with("max.request.size", "3000000").producer();
    }

    private static void create(String topic) {
        get(
                admin.createTopics(List.of(new NewTopic(topic, Optional.of(1), Optional.empty())))
                        .all());
        send(topic, System.currentTimeMillis(), 100);
    }

    private static void set(ConfigResource.Type type, String name, String key, String value) {
        change(
                type,
                name,
                new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET));
    }

    private static void unset(ConfigResource.Type type, String name, String key) {
        change(
                type,
                name,
                new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE));
    }

    private static void change(ConfigResource.Type type, String name, AlterConfigOp op) {
        get(
                admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(op)))
                        .all());
    }

    private static <T> T get(KafkaFuture<T> future) {
        try {
            return future.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError(e.toString(), e);
        }
    }

    private static RecordMetadata send(String topic, long timestamp, int valueBytes) {
        try {
            return trySend(topic, timestamp, valueBytes);
        } catch (ExecutionException e) {
            throw new AssertionError(e.toString(), e);
        }
    }

    private static RecordMetadata trySend(String topic, long timestamp, int valueBytes)
            throws ExecutionException {
        try {
            return producer.send(
                            new ProducerRecord<>(topic, 0, timestamp, null, new byte[valueBytes]))
                    .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError(e.toString(), e);
        }
    }

    /// Lists only names, because files may be deleted concurrently.
    private static List<String> files(String topic, String suffix) {
        String[] names =
                node.dataDirectory()
                        .resolve(topic + "-0")
                        .toFile()
                        .list((_, name) -> name.endsWith(suffix));
        return names == null ? List.of() : Stream.of(names).sorted().toList();
    }

    @Test
    void appliesTopicCompressionType() {
        create("compressed");
        set(ConfigResource.Type.TOPIC, "compressed", "compression.type", "zstd");

        WAIT.until(
                "a batch compressed by zstd",
                () -> {
                    send("compressed", System.currentTimeMillis(), 1_000);
                    String name = files("compressed", ".log").getFirst();
                    Path log = node.dataDirectory().resolve("compressed-0").resolve(name);
                    return StockTool.run("dump-log", "--files", log.toString())
                            .succeeded()
                            .contains("compresscodec: zstd");
                });
    }

    @Test
    void appliesTopicMaxMessageBytes() {
        create("small");
        set(ConfigResource.Type.TOPIC, "small", "max.message.bytes", "1000");

        WAIT.until(
                "the record to be rejected",
                () -> isRejected("small", 0, 2_000, RecordTooLargeException.class));
        send("small", System.currentTimeMillis(), 500);

        unset(ConfigResource.Type.TOPIC, "small", "max.message.bytes");
        WAIT.until(
                "the record to be accepted",
                () -> !isRejected("small", 0, 2_000, RecordTooLargeException.class));
    }

    private static boolean isRejected(
            String topic, long aheadMs, int valueBytes, Class<? extends Exception> expectedError) {
        try {
            trySend(topic, System.currentTimeMillis() + aheadMs, valueBytes);
            return false;
        } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(expectedError);
            return true;
        }
    }

    @Test
    void appliesClusterWideTimestampType() {
        create("stamped");
        long given = 1_000_000;
        assertThat(send("stamped", given, 10).timestamp()).isEqualTo(given);
        set(ConfigResource.Type.BROKER, ALL_BROKERS, "log.message.timestamp.type", "LogAppendTime");
        try {
            WAIT.until(
                    "LogAppendTime timestamps",
                    () -> send("stamped", given, 10).timestamp() != given);
        } finally {
            unset(ConfigResource.Type.BROKER, ALL_BROKERS, "log.message.timestamp.type");
        }
        WAIT.until("CreateTime timestamps", () -> send("stamped", given, 10).timestamp() == given);
    }

    @Test
    void appliesPerBrokerLimitOnFutureTimestamps() {
        create("future");
        String setting = "log.message.timestamp.after.max.ms";
        set(ConfigResource.Type.BROKER, "1", setting, "1000");
        try {
            WAIT.until(
                    "the record to be rejected",
                    () -> isRejected("future", 600_000, 10, InvalidTimestampException.class));
            assertThatThrownBy(() -> trySend("future", System.currentTimeMillis() + 600_000, 10))
                    .hasCauseInstanceOf(InvalidTimestampException.class);
        } finally {
            unset(ConfigResource.Type.BROKER, "1", setting);
        }
        WAIT.until(
                "the record to be accepted",
                () -> !isRejected("future", 600_000, 10, InvalidTimestampException.class));
    }

    @Test
    void appliesProducerIdExpiration() {
        create("idempotent");
        assertThat(producersOf("idempotent")).isOne();
        String setting = "producer.id.expiration.ms";
        set(ConfigResource.Type.BROKER, ALL_BROKERS, setting, "500");
        try {
            WAIT.until("the producer to expire", () -> producersOf("idempotent") == 0);
        } finally {
            unset(ConfigResource.Type.BROKER, ALL_BROKERS, setting);
        }
    }

    private static int producersOf(String topic) {
        var at = new TopicPartition(topic, 0);
        return get(admin.describeProducers(List.of(at)).partitionResult(at))
                .activeProducers()
                .size();
    }

    @Test
    void appliesSegmentSizeRetentionAndDeleteDelay() {
        create("shrunk");
        long start = System.currentTimeMillis() - 60_000;
        for (int i = 0; i < 6; i++) {
            send("shrunk", start + i, 500_000);
        }
        assertThat(files("shrunk", ".log")).hasSize(1);
        set(ConfigResource.Type.TOPIC, "shrunk", "segment.bytes", Integer.toString(SEGMENT_BYTES));
        set(ConfigResource.Type.TOPIC, "shrunk", "preallocate", "true");
        set(ConfigResource.Type.TOPIC, "shrunk", "file.delete.delay.ms", "300");
        WAIT.until(
                "four segments",
                () -> {
                    send("shrunk", start, 500_000);
                    return files("shrunk", ".log").size() >= 4;
                });

        set(ConfigResource.Type.TOPIC, "shrunk", "retention.bytes", "1");
        WAIT.until("one segment", () -> files("shrunk", ".log").size() == 1);
        WAIT.until(
                "the .deleted files to be removed",
                () -> files("shrunk", ".log.deleted").isEmpty());
    }

    @Test
    void appliesBrokerDeleteDelayToDeletedTopic() {
        create("dropped");
        String setting = "log.segment.delete.delay.ms";
        set(ConfigResource.Type.BROKER, ALL_BROKERS, setting, "1000");
        try {
            WAIT.until("the broker's setting", () -> describes(setting, "1000"));
            get(admin.deleteTopics(List.of("dropped")).all());
            WAIT.until(
                    "the topic's directory to be deleted",
                    () ->
                            Stream.of(Objects.requireNonNull(node.dataDirectory().toFile().list()))
                                    .noneMatch(name -> name.startsWith("dropped")));
        } finally {
            unset(ConfigResource.Type.BROKER, ALL_BROKERS, setting);
        }
    }

    private static boolean describes(String setting, String value) {
        var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        ConfigEntry entry =
                get(requireNonNull(admin.describeConfigs(List.of(broker)).values().get(broker)))
                        .get(setting);
        return entry != null && value.equals(entry.value());
    }
}
