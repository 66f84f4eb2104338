package dev.odradek.compat.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.PageCache;
import dev.odradek.compat.harness.Vitals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// Consumers get the same records from Kafka and from Odradek, whose segments may be closed
/// (`HandleCache`) or missing from the page cache (`ColdReads`).
@Tag("long")
@ParameterizedClass
@MethodSource("nodes")
class SegmentReadsAgreeWithKafkaIT {
    private static final Await.Wait WAIT = Await.within(Side.TIMEOUT);
    private static final int OPEN_FILES_MAX = 8;
    private static final int SEGMENT_BYTES = 1 << 20;
    private static final int VALUE_BYTES = 300_000;
    private static final int RECORDS_PER_SEGMENT = SEGMENT_BYTES / VALUE_BYTES;
    private static final int RECORDS = 2 * OPEN_FILES_MAX * RECORDS_PER_SEGMENT;

    private final SingleNode node;

    SegmentReadsAgreeWithKafkaIT(SingleNode node) {
        this.node = node;
    }

    static Stream<SingleNode> nodes() {
        return SingleNode.ofEachKind(
                "segment-reads",
                Map.of(
                        "odradek.open.files.max", Integer.toString(OPEN_FILES_MAX),
                        "log.segment.bytes", Integer.toString(SEGMENT_BYTES),
                        "log.segment.delete.delay.ms", "100",
                        "log.retention.check.interval.ms", "200",
                        "log.initial.task.delay.ms", "200",
                        "log.cleaner.backoff.ms", "200",
                        "log.cleaner.min.cleanable.ratio", "0"));
    }

    /// A record without the padding of its value.
    private record Entry(long offset, String key, String label) {
        static Entry of(ConsumerRecord<String, String> record) {
            return new Entry(record.offset(), record.key(), record.value().stripTrailing());
        }
    }

    @Test
    void readsMoreSegmentsThanAreOpen() throws Exception {
        List<Entry> written = create("many", "first");
        var shuffled = new ArrayList<>(written);
        Collections.shuffle(shuffled, new Random(1));

        try (var consumer = consumer("many")) {
            for (Entry entry : shuffled) {
                consumer.seek(new TopicPartition("many", 0), entry.offset());
                assertThat(poll(consumer, 1)).containsExactly(entry);
            }
        }

        assertThat(segments("many")).isGreaterThan(OPEN_FILES_MAX);
        if (node.isOdradek()) {
            WAIT.until(
                    "closed segments",
                    () -> openFiles("many"),
                    open -> open.size() <= OPEN_FILES_MAX);
        }
    }

    /// The segments of each generation have the same paths and sizes.
    @Test
    void readsOnlyTheRecordsOfARecreatedTopic() throws Exception {
        for (String generation : List.of("first", "second", "third")) {
            List<Entry> written = create("again", generation);

            assertThat(readAll("again")).isEqualTo(written);
            awaitDeletedFilesClosed("again");

            keepFirstSegmentOpen("again");
            node.topics().delete("again");
        }
    }

    @Test
    void readsSegmentsThatCompactionHasReplaced() throws Exception {
        List<Entry> first = create("compacted", "first");
        assertThat(readAll("compacted")).isEqualTo(first);
        var expected =
                new ArrayList<>(first.stream().filter(entry -> entry.offset() % 2 == 1).toList());
        expected.addAll(
                write(
                        "compacted",
                        "second",
                        IntStream.range(0, RECORDS).filter(key -> key % 2 == 0)));
        // New keys move the others out of the active segment.
        expected.addAll(
                write(
                        "compacted",
                        "third",
                        IntStream.range(RECORDS, RECORDS + RECORDS_PER_SEGMENT)));

        node.topics().set("compacted", "cleanup.policy", "compact");

        WAIT.until(
                "only the last value of each key",
                () -> {
                    List<Entry> read = readAll("compacted");
                    assertThat(read).containsSubsequence(expected);
                    return read;
                },
                expected::equals);
        awaitDeletedFilesClosed("compacted");
    }

    @Test
    void readsWhatDeletionAndRetentionLeave() throws Exception {
        var written = new ArrayList<>(create("retained", "first"));
        assertThat(readAll("retained")).isEqualTo(written);

        keepFirstSegmentOpen("retained");
        int withinSegment = 2 * RECORDS_PER_SEGMENT + 1;
        node.topics().deleteRecords("retained", 0, withinSegment);
        assertThat(readAll("retained")).isEqualTo(written.subList(withinSegment, RECORDS));
        awaitDeletedFilesClosed("retained");

        written.addAll(write("retained", "second", IntStream.range(0, RECORDS)));
        node.topics().set("retained", "retention.bytes", Integer.toString(RECORDS * VALUE_BYTES));
        WAIT.until(
                "retention", () -> node.topics().start("retained", 0), start -> start == RECORDS);

        assertThat(readAll("retained")).isEqualTo(written.subList(RECORDS, written.size()));
    }

    @Test
    void readsFromTheDiskBetweenAppends() throws Exception {
        var written = new ArrayList<>(create("cold", "first"));
        var read = new ArrayList<Entry>();
        List<String> before = diskReads("");

        try (var consumer = consumer("cold")) {
            for (String round : List.of("second", "third", "fourth")) {
                dropPageCache("cold");
                // The active segment is then partly in the page cache.
                written.addAll(write("cold", round, IntStream.range(0, RECORDS_PER_SEGMENT + 1)));
                read.addAll(poll(consumer, RECORDS / 3));
            }
            read.addAll(poll(consumer, written.size() - read.size()));
        }

        assertThat(read).isEqualTo(written);
        assumeTrue(!before.containsAll(diskReads("")), "The file system keeps its files in memory");
        if (node.isOdradek()) {
            assertThat(diskReads("cold-read"))
                    .as("disk reads of the workers")
                    .anyMatch(count -> !before.contains(count));
        }
    }

    @Test
    void appendCompletesTheMinimumOfAColdFetch() throws Exception {
        node.topics().create("waiting", 1, Map.of());
        Request produce = Requests.produce("waiting", VALUE_BYTES);
        Request fetch = Requests.fetch("waiting", 0, 2 * VALUE_BYTES);
        try (var producer = new RawClient(node.process());
                var consumer = new RawClient(node.process())) {
            producer.awaitSuccess(produce);
            dropPageCache("waiting");

            consumer.send(fetch);
            producer.call(produce);

            JsonNode response = consumer.receive(fetch);
            assertThat(response.findPath("highWatermark").asLong()).isEqualTo(2);
            assertThat(response.findPath("records").binaryValue())
                    .hasSizeGreaterThan(2 * VALUE_BYTES);
        }
    }

    private List<Entry> create(String topic, String label) throws Exception {
        node.topics().create(topic, 1, Map.of());
        return write(topic, label, IntStream.range(0, RECORDS));
    }

    private List<Entry> write(String topic, String label, IntStream keys) throws Exception {
        String value = label + " ".repeat(VALUE_BYTES - label.length());
        var written = new ArrayList<Entry>();
        try (var producer = node.clients().textProducer()) {
            for (String key : keys.mapToObj(Integer::toString).toList()) {
                long offset = producer.send(new ProducerRecord<>(topic, key, value)).get().offset();
                written.add(new Entry(offset, key, label));
            }
        }
        return written;
    }

    private KafkaConsumer<String, String> consumer(String topic) {
        var consumer =
                node.clients()
                        .with("auto.offset.reset", "earliest")
                        .with("max.poll.records", 1)
                        .with("fetch.max.wait.ms", 10)
                        .textConsumer();
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        return consumer;
    }

    private List<Entry> readAll(String topic) {
        long end = node.topics().end(topic, 0);
        var read = new ArrayList<Entry>();
        try (var consumer = consumer(topic)) {
            while (consumer.position(new TopicPartition(topic, 0)) < end) {
                read.addAll(poll(consumer, 1));
            }
        }
        return read;
    }

    private static List<Entry> poll(KafkaConsumer<String, String> consumer, int count) {
        var read = new ArrayList<Entry>();
        WAIT.repeatUntil(
                count + " records",
                () -> read.size() == count,
                () ->
                        consumer.poll(Duration.ofSeconds(1))
                                .forEach(record -> read.add(Entry.of(record))));
        return read;
    }

    /// The cache favors the files that are read most often.
    private void keepFirstSegmentOpen(String topic) throws IOException {
        try (var client = new RawClient(node.process())) {
            for (int i = 0; i < RECORDS; i++) {
                client.call(Requests.fetch(topic, 0, 1));
            }
        }
    }

    private Path directory(String topic) {
        return node.process().dataDirectory().resolve(topic + "-0");
    }

    private long segments(String topic) throws IOException {
        try (Stream<Path> files = Files.list(directory(topic))) {
            return files.filter(file -> file.toString().endsWith(".log")).count();
        }
    }

    private void dropPageCache(String topic) {
        PageCache.drop(node.process().directory(), directory(topic));
    }

    /// An open file keeps its disk space.
    private void awaitDeletedFilesClosed(String topic) {
        WAIT.until(
                "no deleted file is open",
                () -> openFiles(topic),
                open -> open.stream().noneMatch(file -> file.contains("delete")));
    }

    private List<String> openFiles(String topic) {
        // A descriptor may be closed while it is listed.
        return shell("readlink /proc/$pid/fd/* || true")
                .filter(file -> file.contains("/" + topic + "-0"))
                .toList();
    }

    /// Returns a line with the ID and byte count of each thread that has read from the device.
    private List<String> diskReads(String threadPrefix) {
        String script =
                """
                for thread in /proc/$pid/task/*; do
                  grep -qs '^%s' $thread/comm && grep -Hs '^read_bytes: [1-9]' $thread/io
                done || true
                """
                        .formatted(threadPrefix);
        return shell(script).toList();
    }

    private Stream<String> shell(String command) {
        return Vitals.of(node.process().process().pid()).shell(command).lines();
    }
}
