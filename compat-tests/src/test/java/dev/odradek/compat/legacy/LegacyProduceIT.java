package dev.odradek.compat.legacy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Recording;
import dev.odradek.compat.hostile.Wire;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Produce 0 to 2 get the same responses, and store the same records, as with Kafka 3.9.
class LegacyProduceIT {
    private static final Recording KAFKA = new Recording("legacy-produce");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String PLAIN = "plain";
    private static final String DENIED = "denied";
    private static final String PIPELINED = "pipelined";
    private static final int PIPELINED_REQUESTS = 200;
    private static final Map<String, String> SETTINGS =
            Map.ofEntries(
                    Map.entry(
                            "authorizer.class.name",
                            "org.apache.kafka.metadata.authorizer.StandardAuthorizer"),
                    Map.entry("allow.everyone.if.no.acl.found", "true"),
                    Map.entry("message.max.bytes", String.valueOf(MessageSets.BYTES_MAX)),
                    Map.entry("log.message.timestamp.after.max.ms", "3600000"),
                    Map.entry("log.retention.ms", "-1"),
                    Map.entry("log.roll.ms", String.valueOf(Long.MAX_VALUE)));
    private static final Map<String, Map<String, String>> TOPICS =
            new TreeMap<>(
                    Map.of(
                            PLAIN,
                            Map.of(),
                            "compacted",
                            Map.of("cleanup.policy", "compact"),
                            "stamped",
                            Map.of("message.timestamp.type", "LogAppendTime"),
                            "uncompressed",
                            Map.of("compression.type", "uncompressed"),
                            "gzip",
                            Map.of("compression.type", "gzip"),
                            "zstd",
                            Map.of("compression.type", "zstd")));

    @Test
    void resultsAreThoseOfKafka() throws Exception {
        KAFKA.assertMatchesOdradek(results(Node.Kind.ODRADEK));
    }

    @Tag("long")
    @Test
    void recordingMatchesKafka() throws Exception {
        KAFKA.assertMatchesKafka(results(Node.Kind.KAFKA));
    }

    private static List<String> results(Node.Kind kind) throws Exception {
        try (Node node = Node.create("legacy-produce-" + kind, SETTINGS)) {
            if (kind == Node.Kind.KAFKA) {
                KafkaRelease.LAST_OF_3.installOn(node);
            }
            node.format(kind).start(kind);
            prepare(node);
            List<String> lines = new ArrayList<>();
            for (int version = 0; version <= 2; version++) {
                lines.addAll(produceEach(node, version, PLAIN, MessageSets.valid()));
                lines.addAll(requestResults(node, version));
            }
            lines.addAll(produceEach(node, 2, PLAIN, MessageSets.unusual()));
            for (String topic : TOPICS.keySet()) {
                lines.addAll(produceEach(node, 2, topic, MessageSets.dependingOnTopic()));
            }
            String errors =
                    kind == Node.Kind.KAFKA ? "UNKNOWN_SERVER_ERROR" : "INVALID_|UNSUPPORTED_";
            assertThat(produceEach(node, 2, PLAIN, MessageSets.unexpected()))
                    .allSatisfy(line -> assertThat(line).containsPattern(errors).endsWith("[]"));
            assertStoresPipelinedRequestsInOrder(node);
            return lines;
        }
    }

    private static List<String> produceEach(
            Node node, int version, String topic, Map<String, byte[]> sets) throws IOException {
        List<String> lines = new ArrayList<>();
        for (var set : sets.entrySet()) {
            int before = batches(node, topic).size();
            String response = call(node, version, -1, set.getValue(), topic);
            var stored = batches(node, topic).stream().skip(before).map(LegacyProduceIT::describe);
            lines.add("v%d %s: %s %s".formatted(version, set.getKey(), response, stored.toList()));
        }
        return lines;
    }

    private static List<String> requestResults(Node node, int version) throws IOException {
        byte[] set = MessageSets.plain(0);
        return Stream.of(
                        "several topics: "
                                + call(node, version, 1, set, DENIED, PLAIN, "unknown", "gzip"),
                        "acks=2: " + call(node, version, 2, set, PLAIN),
                        "acks=0: " + call(node, version, 0, set, PLAIN),
                        "acks=0, empty: " + call(node, version, 0, new byte[0], PLAIN),
                        "acks=0, mixed: "
                                + call(
                                        node,
                                        version,
                                        0,
                                        Wire.joined(set, MessageSets.plain(1)),
                                        PLAIN),
                        "acks=0, unknown: " + call(node, version, 0, set, "unknown"),
                        "acks=0, denied: " + call(node, version, 0, set, DENIED))
                .map(line -> "v" + version + " " + line)
                .toList();
    }

    /// The producer uses acks=0, and disconnects right after its last request.
    private static void assertStoresPipelinedRequestsInOrder(Node node) throws Exception {
        try (var wire = new Wire(node.port())) {
            for (int i = 0; i < PIPELINED_REQUESTS; i++) {
                wire.send(request(2, 0, MessageSets.message(1, 0, i, null, null), PIPELINED));
            }
        }
        Await.until("all are stored", () -> batches(node, PIPELINED).size() == PIPELINED_REQUESTS);
        assertThat(batches(node, PIPELINED))
                .map(RecordBatch::maxTimestamp)
                .isEqualTo(LongStream.range(0, PIPELINED_REQUESTS).boxed().toList());
    }

    /// With acks=0, returns the result of a following request instead.
    private static String call(Node node, int version, int acks, byte[] set, String... topics)
            throws IOException {
        try (var wire = new Wire(node.port())) {
            wire.send(request(version, acks, set, topics));
            if (acks == 0) {
                wire.send(request(version, 1, MessageSets.plain(0), "unknown"));
            }
            return switch (wire.receive(TIMEOUT)) {
                case Wire.Result.Response(ByteBuffer bytes) -> describeResponse(version, bytes);
                case Wire.Result other -> other.getClass().getSimpleName();
            };
        }
    }

    /// Returns a request with the same set for partition 0 of each topic.
    private static byte[] request(int version, int acks, byte[] set, String... topics)
            throws IOException {
        var body = new ByteArrayOutputStream();
        var out = new DataOutputStream(body);
        out.writeShort(acks);
        out.writeInt((int) TIMEOUT.toMillis());
        out.writeInt(topics.length);
        for (String topic : topics) {
            out.writeUTF(topic);
            out.writeInt(1);
            out.writeInt(0);
            out.write(Wire.frame(set));
        }
        return Wire.frame(Wire.header(ApiKeys.PRODUCE.id, version), body.toByteArray());
    }

    private static String describeResponse(int version, ByteBuffer in) {
        assertThat(in.getInt()).isEqualTo(Wire.CORRELATION_ID);
        Map<String, String> results = new TreeMap<>();
        for (int topics = in.getInt(); topics > 0; topics--) {
            byte[] name = new byte[in.getShort()];
            assertThat(in.get(name).getInt()).as("partitions").isOne();
            String partition = new String(name, UTF_8) + "-" + in.getInt();
            String result = Errors.forCode(in.getShort()) + " at " + in.getLong();
            results.put(
                    partition, version == 2 && in.getLong() != -1 ? result + " with time" : result);
        }
        if (version > 0) {
            assertThat(in.getInt()).as("throttle time").isZero();
        }
        assertThat(in.remaining()).isZero();
        return results.toString();
    }

    private static String describe(RecordBatch batch) {
        batch.ensureValid();
        long base =
                batch.timestampType() == TimestampType.LOG_APPEND_TIME ? batch.maxTimestamp() : 0;
        List<String> records = new ArrayList<>();
        batch.forEach(record ->
                records.add(
                        text(record.key())
                                + "="
                                + text(record.value())
                                + "@"
                                + (record.timestamp() - base)));
        return "magic %d %s %d..%d producer %d %s %d %s"
                .formatted(
                        batch.magic(),
                        batch.compressionType(),
                        batch.baseOffset(),
                        batch.lastOffset(),
                        batch.producerId(),
                        batch.timestampType(),
                        batch.maxTimestamp() - base,
                        records.stream().distinct().toList());
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? "null"
                : bytes.remaining() > 10 ? bytes.remaining() + " bytes" : Utils.utf8(bytes);
    }

    private static List<RecordBatch> batches(Node node, String topic) throws IOException {
        Path segment = node.dataDirectory().resolve("%s-0/%020d.log".formatted(topic, 0));
        List<RecordBatch> batches = new ArrayList<>();
        if (Files.exists(segment)) {
            MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment)))
                    .batches()
                    .forEach(batches::add);
        }
        return batches;
    }

    private static void prepare(Node node) throws Exception {
        List<String> names =
                Stream.concat(TOPICS.keySet().stream(), Stream.of(DENIED, PIPELINED)).toList();
        try (Admin admin = Clients.of(node.bootstrap()).admin()) {
            var topics =
                    names.stream()
                            .map(name ->
                                    new NewTopic(name, 1, (short) 1).configs(TOPICS.get(name)));
            admin.createTopics(topics.toList()).all().get();
            var denial =
                    new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, DENIED, PatternType.LITERAL),
                            new AccessControlEntry(
                                    "User:*", "*", AclOperation.WRITE, AclPermissionType.DENY));
            admin.createAcls(List.of(denial)).all().get();
        }
        for (String name : names) {
            Errors ready = name.equals(DENIED) ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.NONE;
            Await.until(
                    name + " is ready",
                    () -> call(node, 0, 1, new byte[0], name).contains(ready.name()));
        }
    }
}
