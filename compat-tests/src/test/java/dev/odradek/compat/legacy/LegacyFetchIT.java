package dev.odradek.compat.legacy;

import static dev.odradek.compat.legacy.RawFetch.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.hostile.Wire;
import dev.odradek.compat.legacy.RawFetch.Part;
import dev.odradek.compat.legacy.RawFetch.Result;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Kafka 3.9 and Odradek serve the same data directory, and respond alike to Fetch versions 0 to 3.
@Tag("long")
class LegacyFetchIT {
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4");
    private static final String CLIENT = "127.0.0.2";
    private static final String CONVERSION = "message.downconversion.enable";
    private static final int BATCH_RECORDS = 5;
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "authorizer.class.name",
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "allow.everyone.if.no.acl.found",
                    "true",
                    "log.retention.ms",
                    "-1",
                    "transaction.state.log.num.partitions",
                    "1",
                    "log." + CONVERSION,
                    "false");

    private final Random random = new Random(1);
    private final Map<String, Map<String, String>> topics = new TreeMap<>();

    @Test
    void responsesAreThoseOfKafka() throws Exception {
        try (Node node = Node.create("legacy-fetch", SETTINGS)) {
            KafkaRelease.LAST_OF_3.installOn(node).format(Node.Kind.KAFKA).start(Node.Kind.KAFKA);
            fill(node);
            writeOldFormats(node.stop());

            List<String> kafka = responses(node, Node.Kind.KAFKA);
            List<String> kafkaDifferences = differences(node);
            List<String> odradek = responses(node.stop(), Node.Kind.ODRADEK);

            assertThat(odradek).containsExactlyElementsOf(kafka);
            assertThat(kafkaDifferences)
                    .containsExactly(
                            "too large",
                            "too large",
                            "empty",
                            "UNKNOWN_SERVER_ERROR",
                            "UNKNOWN_SERVER_ERROR");
            assertThat(differences(node))
                    .containsExactly(
                            "empty", "messages", "too large", "INVALID_REQUEST", "messages");
        }
    }

    /// Returns the responses to the requests that Odradek deliberately treats differently.
    private static List<String> differences(Node node) throws IOException {
        List<String> outcomes = new ArrayList<>();
        try (var wire = new Wire(node.port())) {
            for (RawFetch fetch :
                    List.of(
                            // A marker at the end of the log, and a marker that fills the read.
                            RawFetch.of(2, "transactions", 2 * BATCH_RECORDS + 1, MIB),
                            RawFetch.of(3, "transactions", BATCH_RECORDS, 100),
                            // A batch above the hard limit, and invalid limits.
                            RawFetch.of(2, "none", 0, 100),
                            RawFetch.of(2, "none", 0, -1),
                            new RawFetch(3, -1, -1, List.of(new Part("none", 0, 0, MIB))))) {
                outcomes.add(outcome(fetch.call(wire).getFirst()));
            }
        }
        return outcomes;
    }

    private List<String> responses(Node node, Node.Kind kind) throws IOException {
        node.start(kind);
        List<String> lines = new ArrayList<>();
        try (var wire = new Wire(node.port(), InetAddress.getByName(CLIENT))) {
            for (String topic : topics.keySet()) {
                Await.until(
                        topic + " has a leader",
                        () ->
                                !(RawFetch.of(3, topic, 0, 1)
                                                .call(wire)
                                                .getFirst()
                                                .error()
                                                .exception()
                                        instanceof RetriableException));
            }
            for (int version = 0; version <= 3; version++) {
                for (String topic : topics.keySet()) {
                    consume(kind, wire, version, topic, 0, lines);
                    consume(kind, wire, version, topic, 2, lines);
                }
                for (RawFetch fetch : singleRequests(version)) {
                    // On one connection, Odradek would let the partitions take turns.
                    try (var own = new Wire(node.port())) {
                        lines.add(
                                fetch
                                        + ": "
                                        + fetch.call(own).stream()
                                                .map(LegacyFetchIT::summary)
                                                .toList());
                    }
                }
            }
        }
        return lines;
    }

    private static List<RawFetch> singleRequests(int version) {
        var first = new Part("none", 0, 0, MIB);
        var second = new Part("gzip", 0, 0, MIB);
        List<RawFetch> requests = new ArrayList<>();
        for (String topic : List.of("none", "missing", "disabled", "zstd-topic")) {
            for (long offset : new long[] {-1, 2 * BATCH_RECORDS, 99}) {
                requests.add(RawFetch.of(version, topic, offset, MIB));
            }
        }
        for (int replicaId : new int[] {-7, -3, -2, 1, 9}) {
            requests.add(new RawFetch(version, replicaId, MIB, List.of(first)));
        }
        for (int bytesMax : new int[] {0, 1, MIB}) {
            requests.add(new RawFetch(version, -1, bytesMax, List.of(first, second)));
        }
        requests.add(RawFetch.of(version, "none", 0, 0));
        requests.add(new RawFetch(version, -1, MIB, List.of()));
        requests.add(new RawFetch(version, -1, MIB, List.of(first, second, first)));
        requests.add(new RawFetch(version, -1, MIB, List.of(new Part("none", 7, 0, MIB), second)));
        return requests;
    }

    /// Reads to the end, because the number of messages in one response is up to the broker.
    private static void consume(
            Node.Kind kind, Wire wire, int version, String topic, long from, List<String> lines)
            throws IOException {
        lines.add("Version %d reads %s from %d".formatted(version, topic, from));
        for (long offset = from; offset >= 0; ) {
            Result result = RawFetch.of(version, topic, offset, MIB).call(wire).getFirst();
            long previous = -1;
            for (var message : result.messages().batches()) {
                if (message.lastOffset() <= previous) {
                    // Kafka repeats the first batch if a marker precedes it.
                    assertThat(kind).isEqualTo(Node.Kind.KAFKA);
                    continue;
                }
                // Kafka keeps the records before the fetch offset in a converted wrapper.
                boolean isPartial = from > 0 && offset == from && previous < 0;
                previous = message.lastOffset();
                lines.add(
                        " magic %d %s %s %d at %d"
                                .formatted(
                                        message.magic(),
                                        message.compressionType(),
                                        message.timestampType(),
                                        isPartial ? -1 : message.maxTimestamp(),
                                        message.lastOffset()));
                for (var record : message) {
                    record.ensureValid();
                    if (isPartial && record.offset() < from) {
                        continue;
                    }
                    lines.add(
                            "  %d %d %s %s"
                                    .formatted(
                                            record.offset(),
                                            record.timestamp(),
                                            hex(record.key()),
                                            hex(record.value())));
                }
            }
            offset = result.nextOffset();
            if (offset < 0) {
                lines.add(" " + result.error() + " " + result.highWatermark());
            }
        }
    }

    private static String summary(Result result) {
        return "%s-%d %d %s"
                .formatted(
                        result.topic(),
                        result.partition(),
                        result.highWatermark(),
                        outcome(result));
    }

    private static String outcome(Result result) {
        if (result.error() != Errors.NONE) {
            return result.error().name();
        }
        if (result.messages().sizeInBytes() == 0) {
            return "empty";
        }
        return result.nextOffset() < 0 ? "too large" : "messages";
    }

    private static String hex(@Nullable ByteBuffer bytes) {
        return bytes == null ? "null" : HexFormat.of().formatHex(Utils.toArray(bytes));
    }

    private void fill(Node node) throws Exception {
        Clients clients = Clients.of(node.bootstrap());
        for (String codec : CODECS) {
            topics.put(codec, Map.of(CONVERSION, "true"));
            topics.put(
                    codec + "-append-time",
                    Map.of(CONVERSION, "true", "message.timestamp.type", "LogAppendTime"));
        }
        for (String topic : List.of("transactions", "zstd-batch", "old", "hidden")) {
            topics.put(topic, Map.of(CONVERSION, "true"));
        }
        topics.put("zstd-topic", Map.of("compression.type", "zstd"));
        topics.put("disabled", Map.of(CONVERSION, "false"));
        topics.put("disabled-by-broker", Map.of());
        try (Admin admin = clients.admin()) {
            admin.createTopics(
                            topics.keySet().stream()
                                    .map(name ->
                                            new NewTopic(name, 1, (short) 1)
                                                    .configs(topics.get(name)))
                                    .toList())
                    .all()
                    .get();
            var denial =
                    new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "hidden", PatternType.LITERAL),
                            new AccessControlEntry(
                                    "User:*", CLIENT, AclOperation.ALL, AclPermissionType.DENY));
            admin.createAcls(List.of(denial)).all().get();
        }
        Clients batching = clients.with("linger.ms", 60_000);
        for (String codec : CODECS) {
            produce(batching.with("compression.type", codec), codec, codec, codec + "-append-time");
        }
        produce(batching, "zstd-batch", "zstd-topic", "disabled", "disabled-by-broker");
        produce(batching.with("compression.type", "zstd"), "zstd-batch");
        try (var producer = batching.with("transactional.id", "id").producer();
                var wire = new Wire(node.port())) {
            producer.initTransactions();
            producer.beginTransaction();
            sendBatch(producer, "transactions");
            producer.abortTransaction();
            producer.beginTransaction();
            sendBatch(producer, "transactions");
            producer.commitTransaction();
            Await.until(
                    "the last marker is written",
                    () ->
                            RawFetch.of(3, "transactions", 0, 1)
                                            .call(wire)
                                            .getFirst()
                                            .highWatermark()
                                    == 2 * BATCH_RECORDS + 2);
        }
    }

    private void produce(Clients clients, String... names) {
        try (var producer = clients.producer()) {
            for (String topic : names) {
                sendBatch(producer, topic);
            }
        }
    }

    private void sendBatch(KafkaProducer<byte[], byte[]> producer, String topic) {
        List<Future<?>> sent = new ArrayList<>();
        for (int i = 0; i < BATCH_RECORDS; i++) {
            var record = new ProducerRecord<>(topic, 0, random.nextLong(1_000), bytes(), bytes());
            record.headers().add("header", bytes());
            sent.add(producer.send(record));
        }
        producer.flush();
        assertThat(sent).allMatch(each -> each.state() == Future.State.SUCCESS);
    }

    private byte @Nullable [] bytes() {
        byte[] bytes = new byte[10 * random.nextInt(4)];
        random.nextBytes(bytes);
        return random.nextInt(5) == 0 ? null : bytes;
    }

    /// A KRaft broker no longer writes these formats.
    private void writeOldFormats(Node node) throws IOException {
        long offset = 0;
        try (var segment =
                Files.newOutputStream(
                        node.dataDirectory().resolve("old-0/%020d.log".formatted(0)))) {
            for (byte magic = 1; magic >= 0; magic--) {
                for (String codec : CODECS.reversed()) {
                    SimpleRecord[] records = new SimpleRecord[BATCH_RECORDS];
                    Arrays.setAll(
                            records,
                            _ -> new SimpleRecord(random.nextLong(1_000), bytes(), bytes()));
                    segment.write(
                            Utils.toArray(
                                    MemoryRecords.withRecords(
                                                    magic,
                                                    offset,
                                                    Compression.of(codec).build(),
                                                    TimestampType.CREATE_TIME,
                                                    records)
                                            .buffer()));
                    offset += BATCH_RECORDS;
                }
            }
        }
    }
}
