package dev.odradek.compat.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Recording;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.hostile.Wire;
import dev.odradek.compat.security.AccessRequest;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The requests of `legacy-requests.txt` get the same responses as from Kafka 3.9. Produce and
/// Fetch have their own tests.
class LegacyRequestsIT {
    private static final Recording KAFKA = new Recording("legacy-requests");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String CLIENT = "127.0.0.2";
    private static final int SEGMENT_BYTES = 1 << 20;
    private static final int SEGMENTS = 4;
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "authorizer.class.name",
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "allow.everyone.if.no.acl.found",
                    "true",
                    "auto.create.topics.enable",
                    "false",
                    "delegation.token.secret.key",
                    "secret-of-the-cluster");

    @Test
    void responsesAreThoseOfKafka() throws Exception {
        KAFKA.assertMatchesOdradek(responses(Node.Kind.ODRADEK));
    }

    @Tag("long")
    @Test
    void recordingMatchesKafka() throws Exception {
        KAFKA.assertMatchesKafka(responses(Node.Kind.KAFKA));
    }

    /// A controller of Kafka 4 rejects the legacy versions, and a broker of Kafka 3 forwards them.
    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void forwardedRequestsWorkBesideKafka(boolean isControllerKafka) throws Exception {
        Shape shape = Shape.apart(1, 1).with(Shape.Voters.STATIC);
        try (var cluster = Cluster.create("legacy-forwarded", shape, Map.of());
                var codec = new LegacyCodec()) {
            KafkaRelease release =
                    isControllerKafka ? KafkaRelease.REFERENCE : KafkaRelease.LAST_OF_3;
            cluster.members().forEach(member -> release.installOn(member.node()));
            cluster.of(Node.Kind.KAFKA)
                    .format()
                    .member(isControllerKafka ? 2 : 1)
                    .become(Node.Kind.ODRADEK);
            Node broker = cluster.start().brokers().getFirst().node();
            String create =
                    """
                    CreateTopics 0 {"timeoutMs": 30000, "topics": [{"name": "new",
                    "numPartitions": 1, "replicationFactor": 1, "assignments": [], "configs": []}]}
                    """;

            assertThat(AccessRequest.text(send(broker, codec, create)))
                    .isEqualTo("{topics=[{errorCode=0, name=new}]}");
        }
    }

    private static List<String> responses(Node.Kind kind) throws Exception {
        try (Node node = Node.create("legacy-requests-" + kind, SETTINGS);
                var codec = new LegacyCodec()) {
            KafkaRelease.LAST_OF_3.installOn(node).format(kind).start(kind);
            prepare(node);
            List<String> lines = new ArrayList<>();
            for (String line :
                    Files.readAllLines(
                            Home.checkout()
                                    .resolve(
                                            "compat-tests/src/test/resources/legacy-requests.txt"))) {
                if (!line.isEmpty() && !line.startsWith("#")) {
                    JsonNode response = send(node, codec, line);
                    // The text sorts all lists.
                    for (JsonNode offsets : response.findValues("oldStyleOffsets")) {
                        assertThat(offsets.valueStream().map(JsonNode::asLong))
                                .isSortedAccordingTo(Comparator.reverseOrder());
                    }
                    lines.add(line);
                    lines.add(
                            "  "
                                    + AccessRequest.text(response)
                                            .replace(node.dataDirectory().toString(), "DATA"));
                }
            }
            lines.add("Lowest versions: " + lowestVersions(send(node, codec, "ApiVersions 0 {}")));
            return lines;
        }
    }

    /// Omits the APIs that Kafka 3.9 does not serve by default.
    private static Map<Integer, Integer> lowestVersions(JsonNode response) {
        Map<Integer, Integer> lowest = new TreeMap<>();
        response.path("apiKeys")
                .forEach(api ->
                        lowest.put(api.path("apiKey").asInt(), api.path("minVersion").asInt()));
        lowest.keySet().removeIf(key -> key > 81 || Set.of(71, 72, 76, 77, 78, 79).contains(key));
        return lowest;
    }

    private static JsonNode send(Node node, LegacyCodec codec, String line) throws Exception {
        String[] parts = line.split(" ", 3);
        short version = Short.parseShort(parts[1]);
        try (var wire = new Wire(node.port(), InetAddress.getByName(CLIENT))) {
            wire.send(codec.frame(parts[0], version, parts[2]));
            return wire.receive(TIMEOUT) instanceof Wire.Result.Response(ByteBuffer bytes)
                    ? JSON.readTree(codec.json(parts[0], version, bytes))
                    : JSON.valueToTree("no response");
        }
    }

    private static void prepare(Node node) throws Exception {
        Clients clients = Clients.of(node.bootstrap());
        try (Admin admin = clients.admin();
                var producer = clients.with("enable.idempotence", false).producer()) {
            var settings = Map.of("segment.bytes", String.valueOf(SEGMENT_BYTES));
            admin.createTopics(
                            Stream.of("seen", "hidden")
                                    .map(name -> new NewTopic(name, 2, (short) 1).configs(settings))
                                    .toList())
                    .all()
                    .get();
            for (int i = 0; i < 2 * SEGMENTS; i++) {
                producer.send(
                                new ProducerRecord<>(
                                        "seen", 0, null, new byte[SEGMENT_BYTES * 2 / 5]))
                        .get();
            }
            var first = new TopicPartition("seen", 0);
            admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(1))).all().get();
            admin.alterConsumerGroupOffsets("readers", Map.of(first, new OffsetAndMetadata(1)))
                    .all()
                    .get();
            var acls =
                    List.of(
                            denial(ResourceType.TOPIC, PatternType.LITERAL),
                            denial(ResourceType.GROUP, PatternType.PREFIXED));
            admin.createAcls(acls).all().get();
            Await.until(
                    "the ACLs apply",
                    () ->
                            admin.describeAcls(AclBindingFilter.ANY)
                                    .values()
                                    .get()
                                    .containsAll(acls));
        }
        for (int i = 0; i < SEGMENTS; i++) {
            Files.setLastModifiedTime(
                    node.dataDirectory().resolve("seen-0/%020d.log".formatted(2 * i)),
                    FileTime.fromMillis(1_000_000L * (i + 1)));
        }
    }

    private static AclBinding denial(ResourceType type, PatternType pattern) {
        return new AclBinding(
                new ResourcePattern(type, "hidden", pattern),
                new AccessControlEntry("User:*", CLIENT, AclOperation.ALL, AclPermissionType.DENY));
    }
}
