package dev.odradek.compat.scale;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.disk.Ext4Image;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Vitals;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Measures one node with many partitions: startup after a clean shutdown, shutdown time, open
/// files and heap. Use `-Dodradek.compat.partitions=20000` for the full size. Above that number,
/// most partitions stay empty.
@Tag("alone")
@Tag("long")
class ManyPartitionsIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final int PARTITIONS = Integer.getInteger("odradek.compat.partitions", 5_000);
    private static final int PER_TOPIC = 1_000;
    private static final int TOPICS = (PARTITIONS + PER_TOPIC - 1) / PER_TOPIC;
    private static final int WRITTEN_MAX = 20_000;
    private static final int WRITTEN_OF_MORE = 2_000;
    private static final int RANDOM_APPENDS = 10_000;
    private static final long SEED = 20260;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final long MIB = 1024 * 1024;
    // Each partition has about six files, and the file system has one inode per 16 KiB.
    private static final long IMAGE_BYTES = 2048 * MIB + PARTITIONS * 160L * 1024;
    private static final long OPEN_FILES = PARTITIONS <= WRITTEN_MAX ? 4_000 : 20_000;
    private static final long HEAP_MIB = PARTITIONS <= WRITTEN_MAX ? 512 : 1024;

    @Test
    void boundsOpenFilesAndHeapAndOpensNoLogsAtStartup() {
        Map<String, String> settings = new TreeMap<>();
        settings.put("initial.broker.registration.timeout.ms", "300000");
        // The default follows the machine's limit, which may allow a file for every partition.
        settings.put("odradek.open.files.max", "3000");
        // Uses a fresh file system, because creating a file is seven times slower on some aged
        // ones.
        try (var disk = Ext4Image.create("many-partitions-disk", IMAGE_BYTES);
                Node node = Node.create("many-partitions", on(disk, settings))) {
            node.environment("KAFKA_HEAP_OPTS", "-Xmx" + HEAP_MIB + "m");
            node.format(KIND).start(KIND);
            double created = seconds(() -> createTopics(node));
            int written = PARTITIONS <= WRITTEN_MAX ? PARTITIONS : WRITTEN_OF_MORE;
            double wrote = seconds(() -> write(node, written));
            var first = Vitals.of(node.process().pid());
            long filesAfterWrites = openFiles(first);
            double stopAfterWrites = seconds(node::stop);

            var acknowledged = new TimedStartup(node);
            Child server = node.process();
            var vitals = Vitals.of(server.pid());
            long filesAtStart = openFiles(vitals);
            double appended = seconds(() -> appendAtRandom(node));
            long filesAfterRandom = openFiles(vitals);
            long heapMib = vitals.heapLiveBytes() / MIB;
            double stopAgain = seconds(node::stop);

            System.out.printf(
                    Locale.ROOT,
                    "%d partitions on %s, %d cores: created in %.1f s, one record to each of %d"
                            + " in %.1f s, %d files open; stop %.2f s; start to serving %.2f s,"
                            + " to the first acknowledged record %.2f s, %.1f s CPU, %d files"
                            + " open; %d appends to random partitions in %.1f s, %.0f per"
                            + " second, %d files open, %d MiB of heap live; stop %.2f s%n",
                    PARTITIONS,
                    KIND,
                    Runtime.getRuntime().availableProcessors(),
                    created,
                    written,
                    wrote,
                    filesAfterWrites,
                    stopAfterWrites,
                    acknowledged.serving,
                    acknowledged.first,
                    acknowledged.cpu,
                    filesAtStart,
                    RANDOM_APPENDS,
                    appended,
                    RANDOM_APPENDS / appended,
                    filesAfterRandom,
                    heapMib,
                    stopAgain);

            if (KIND == Node.Kind.ODRADEK) {
                assertThat(filesAfterWrites).isLessThan(OPEN_FILES);
                assertThat(filesAfterRandom).isLessThan(OPEN_FILES);
                assertThat(filesAtStart).as("open files after startup").isLessThan(500);
                assertThat(heapMib).isLessThan(HEAP_MIB);
                assertThat(server.output())
                        .containsPattern(
                                "Loaded \\d+ logs .* restored "
                                        + PARTITIONS
                                        + " logs from the manifest");
            }
        }
    }

    /// One startup, timed by a producer that waits for the node.
    private static final class TimedStartup {
        final double serving;
        final double first;
        final double cpu;

        TimedStartup(Node node) {
            try (var producer = producer(node.bootstrap(), 0)) {
                var record = new ProducerRecord<byte[], byte[]>(topic(0), 0, null, new byte[100]);
                long beginning = System.nanoTime();
                Child server = node.launch(KIND);
                Future<?> sent = CompletableFuture.supplyAsync(() -> await(producer.send(record)));
                server.awaitOutput("serving", out -> out.contains("Kafka Server started"), TIMEOUT);
                serving = (System.nanoTime() - beginning) / 1e9;
                await(sent);
                first = (System.nanoTime() - beginning) / 1e9;
                cpu = Vitals.of(server.pid()).cpuSeconds();
            }
        }
    }

    private static Map<String, String> on(Ext4Image disk, Map<String, String> settings) {
        settings.put("log.dirs", disk.path().resolve("data").toString());
        return settings;
    }

    private static String topic(int number) {
        return "many-" + number;
    }

    private static void createTopics(Node node) {
        try (Admin admin = Clients.of(node.bootstrap()).admin()) {
            for (int i = 0; i < TOPICS; i++) {
                int partitions = Math.min(PER_TOPIC, PARTITIONS - i * PER_TOPIC);
                await(
                        admin.createTopics(List.of(new NewTopic(topic(i), partitions, (short) 1)))
                                .all());
            }
        }
        // Blocks until the broker's metadata includes the last topic.
        try (var producer = producer(node.bootstrap(), 0)) {
            producer.partitionsFor(topic(TOPICS - 1));
        }
    }

    private static void write(Node node, int count) {
        send(node, count, i -> new TopicPartition(topic(i / PER_TOPIC), i % PER_TOPIC));
    }

    private static void appendAtRandom(Node node) {
        var random = new Random(SEED);
        var counts = new TreeMap<Integer, Integer>();
        send(
                node,
                RANDOM_APPENDS,
                _ -> {
                    int number = random.nextInt(PARTITIONS);
                    counts.merge(number, 1, Integer::sum);
                    return new TopicPartition(topic(number / PER_TOPIC), number % PER_TOPIC);
                });
        int last = counts.lastKey();
        var id = new TopicPartition(topic(last / PER_TOPIC), last % PER_TOPIC);
        try (Admin admin = Clients.of(node.bootstrap()).admin()) {
            long end =
                    await(admin.listOffsets(Map.of(id, OffsetSpec.latest())).partitionResult(id))
                            .offset();
            assertThat(end)
                    .isEqualTo(
                            requireNonNull(counts.get(last)) + (PARTITIONS <= WRITTEN_MAX ? 1 : 0));
        }
    }

    /// Maps a record's number to its partition.
    private interface Route {
        TopicPartition of(int number);
    }

    private static void send(Node node, int count, Route route) {
        var failure = new AtomicReference<@Nullable Exception>();
        try (var producer = producer(node.bootstrap(), 5)) {
            byte[] value = new byte[100];
            for (int i = 0; i < count; i++) {
                TopicPartition to = route.of(i);
                var unused =
                        producer.send(
                                new ProducerRecord<>(to.topic(), to.partition(), null, value),
                                (_, e) -> {
                                    if (e != null) {
                                        failure.set(e);
                                    }
                                });
            }
            producer.flush();
        }
        assertThat(failure.get()).isNull();
    }

    private static KafkaProducer<byte[], byte[]> producer(String bootstrap, int lingerMs) {
        return Clients.of(bootstrap)
                .with("acks", "all")
                .with("linger.ms", Integer.toString(lingerMs))
                .with("max.block.ms", TIMEOUT.toMillis())
                .with("delivery.timeout.ms", (int) TIMEOUT.toMillis())
                .withBackoffMs(5, 5)
                .producer();
    }

    private static long openFiles(Vitals vitals) {
        return Long.parseLong(vitals.shell("ls /proc/$pid/fd | wc -l"));
    }

    private static double seconds(Runnable step) {
        long beginning = System.nanoTime();
        step.run();
        return (System.nanoTime() - beginning) / 1e9;
    }

    private static <T> T await(org.apache.kafka.common.KafkaFuture<T> future) {
        return await(future.toCompletionStage().toCompletableFuture());
    }

    private static <T> T await(Future<T> future) {
        try {
            return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }
}
