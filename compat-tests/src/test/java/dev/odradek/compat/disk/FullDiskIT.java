package dev.odradek.compat.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.traffic.History;
import dev.odradek.compat.traffic.Keeping;
import dev.odradek.compat.traffic.Reader;
import dev.odradek.compat.traffic.Strand;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Writer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A 1 GiB ext4 file system fills up while stock producers write to it. Producers get the same
/// error as from Kafka, consumers keep reading, no acknowledged record is lost, and the broker
/// resumes without a restart once space is freed.
@Tag("alone")
class FullDiskIT {
    private static final long IMAGE_BYTES = 1L << 30;
    private static final int FILLER_BLOCK_BYTES = 1 << 20;
    private static final String TOPIC = "full";
    private static final int PARTITIONS = 2;
    private static final int FIRST_RECORDS = 2_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration QUIET = Duration.ofSeconds(3);

    @Test
    void fullDiskBlocksProducersButNotConsumersAndLosesNothing() {
        Map<TopicPartition, Keeping> partitions = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            partitions.put(new TopicPartition(TOPIC, partition), Keeping.ALL);
        }
        Path metadata = Home.work().resolve("full-disk-metadata");
        Folders.deleteTree(metadata);
        try (var disk = Ext4Image.create("full-disk-image", IMAGE_BYTES);
                Node node = node(disk, metadata)) {
            new Topics(node.bootstrap())
                    .create(TOPIC, PARTITIONS, Map.of("segment.bytes", "16777216"));
            try (Writer writer =
                    Writer.start(
                            0,
                            node.bootstrap(),
                            partitions,
                            new Writer.Load(1_000, 8_000),
                            7,
                            Map.of("delivery.timeout.ms", "600000"))) {
                await(node).until("the first records", () -> writer.acknowledged() > FIRST_RECORDS);

                Path filler = disk.path().resolve("filler");
                fill(filler);
                long stoppedAt = awaitStall(writer, filler);

                assertThatThrownBy(() -> sendOnce(node))
                        .hasRootCauseInstanceOf(KafkaStorageException.class);
                assertThat(read(node)).isGreaterThanOrEqualTo(FIRST_RECORDS);
                assertThat(node.process().isAlive()).isTrue();

                delete(filler);
                await(node)
                        .until(
                                "the writer resumes",
                                () -> writer.acknowledged() > stoppedAt + FIRST_RECORDS);
                writer.finish();
                List<Strand> strands = writer.strands();
                var history = History.afterwards(strands);
                Reader.readAll(node.bootstrap(), history);
                new Figures("a full disk", "ODRADEK")
                        .row("acknowledged before the disk was full", stoppedAt)
                        .row("acknowledged at the end", writer.acknowledged())
                        .row("read at the end", history.records())
                        .row("acknowledged, then lost", history.lostAtEnd())
                        .print();
                assertThat(history.violations()).isEmpty();
                assertThat(history.lostAtEnd()).isZero();
            }
            node.stop();
        }
    }

    /// The offsets topic cannot be created for the first group because the disk is full. Freeing
    /// space must be enough to recover.
    @Tag("long")
    @Test
    void servesGroupsOnceOffsetsTopicHasSpace() throws Exception {
        Path metadata = Home.work().resolve("full-disk-metadata");
        Folders.deleteTree(metadata);
        try (var disk = Ext4Image.create("full-disk-image", IMAGE_BYTES);
                Node node = node(disk, metadata)) {
            new Topics(node.bootstrap()).create(TOPIC, 1, Map.of());
            sendOnce(node);
            Path filler = disk.path().resolve("filler");
            fill(filler);
            try (var member = member(node)) {
                await(node)
                        .until(
                                "the offsets topic fails",
                                () -> {
                                    member.poll(Duration.ofMillis(100));
                                    return node.process()
                                            .output()
                                            .contains("log of partition __consumer_offsets");
                                });

                delete(filler);
                await(node)
                        .until(
                                "the member reads",
                                () -> !member.poll(Duration.ofMillis(100)).isEmpty());
                member.commitSync();
            }
            node.stop();
        }
    }

    private static KafkaConsumer<byte[], byte[]> member(Node node) {
        var member =
                Clients.of(node.bootstrap())
                        .with("group.id", "first")
                        .with("auto.offset.reset", "earliest")
                        .consumer();
        member.subscribe(List.of(TOPIC));
        return member;
    }

    private static Node node(Ext4Image disk, Path metadata) {
        var settings = new HashMap<String, String>();
        settings.put("log.dirs", disk.path().resolve("data").toString());
        // The metadata log is on another disk, so that records cannot use up its space.
        settings.put("metadata.log.dir", metadata.toString());
        return Node.create("full-disk", settings)
                .format(Node.Kind.underTest())
                .start(Node.Kind.underTest());
    }

    /// Uses up all remaining space.
    private static void fill(Path filler) {
        int bytes = FILLER_BLOCK_BYTES;
        try (var channel =
                FileChannel.open(filler, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (bytes > 0) {
                try {
                    channel.write(ByteBuffer.allocate(bytes));
                } catch (IOException full) {
                    bytes /= 2;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path filler) {
        try {
            Files.delete(filler);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Waits until acknowledgments stall, and returns the number of acknowledged records.
    private static long awaitStall(Writer writer, Path filler) {
        var before = new AtomicLong(-1);
        Await.within(TIMEOUT)
                .everyMs(QUIET.toMillis())
                .until(
                        "the writer stalls",
                        () -> {
                            long acknowledged = writer.acknowledged();
                            if (before.getAndSet(acknowledged) == acknowledged) {
                                return true;
                            }
                            // Also use up any space that the file system has released in the
                            // meantime.
                            fill(filler);
                            return false;
                        });
        return before.get();
    }

    private static Await.Wait await(Node node) {
        return Await.within(TIMEOUT).showing(node.process()::printed).everyMs(20);
    }

    private static void sendOnce(Node node) throws Exception {
        var clients =
                Clients.of(node.bootstrap())
                        .with("retries", 0)
                        .with("enable.idempotence", false)
                        .with("acks", "all");
        try (var producer = clients.producer()) {
            producer.send(new ProducerRecord<>(TOPIC, 0, null, new byte[100_000])).get();
        }
    }

    /// Reads from the beginning until at least `FIRST_RECORDS` records have arrived or the timeout
    /// expires, and returns the count.
    private static long read(Node node) {
        var count = new AtomicLong();
        try (var consumer =
                Clients.of(node.bootstrap()).with("auto.offset.reset", "earliest").consumer()) {
            var all = List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 1));
            consumer.assign(all);
            consumer.seekToBeginning(all);
            return Await.within(TIMEOUT)
                    .everyMs(0)
                    .settled(
                            "the first records",
                            () -> count.addAndGet(consumer.poll(Duration.ofMillis(500)).count()),
                            read -> read >= FIRST_RECORDS);
        }
    }
}
