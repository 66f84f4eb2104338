package dev.odradek.compat.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.MBeans;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.hostile.Wire;
import dev.odradek.compat.releases.MessageCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One of the two clusters. Node 1 is the controller, the coordinator and the leader, and node 2 is
/// its follower.
final class Side implements AutoCloseable {
    static final int LEADER = 1;
    static final int FOLLOWER = 2;

    /// Only a hung broker or a difference takes this long.
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    /// Errors after which a client repeats its request. They depend on timing.
    private static final Set<Errors> TRANSIENT =
            Set.of(
                    Errors.COORDINATOR_LOAD_IN_PROGRESS,
                    Errors.COORDINATOR_NOT_AVAILABLE,
                    Errors.NOT_COORDINATOR,
                    Errors.CONCURRENT_TRANSACTIONS);

    static final Shape SHAPE =
            new Shape(List.of(Shape.Role.COMBINED, Shape.Role.BROKER), Shape.Voters.STATIC);

    private final Node.Kind kind;
    private final KafkaRelease release;
    private final MessageCodec codec;
    private final Cluster cluster;
    private final Map<Integer, Wire> wires = new HashMap<>();
    private final Map<String, String> topicIds = new HashMap<>();
    private final Map<String, String> topicNames = new HashMap<>();
    private @Nullable MBeans beans;

    Side(
            String name,
            Node.Kind kind,
            KafkaRelease release,
            MessageCodec codec,
            Map<String, String> settings) {
        this.kind = kind;
        this.release = release;
        this.codec = codec;
        this.cluster = Cluster.create(name + "/" + kind, SHAPE, settings);
    }

    /// Formats both nodes with the features of the Kafka release, and starts the leader.
    void startLeader() {
        cluster.members().forEach(member -> release.installOn(member.node()));
        if (release.equals(KafkaRelease.REFERENCE)) {
            // Odradek's tool writes the same files, and starts faster.
            cluster.of(Node.Kind.ODRADEK).format();
        } else {
            cluster.of(kind).format("--release-version", release.minorVersion());
        }
        beans = new MBeans(cluster.of(kind).member(LEADER).start().pid());
    }

    void startFollower() {
        cluster.member(FOLLOWER).start();
    }

    void stopFollower() {
        cluster.member(FOLLOWER).stop();
    }

    /// Sends a request, and repeats it while a coordinator is not ready.
    ObjectNode call(Request request) {
        return Await.within(TIMEOUT)
                .settled(this + ": " + request, () -> exchange(request), Side::isFinal);
    }

    /// Repeats a request until the response satisfies a condition.
    ObjectNode await(String description, Request request, Predicate<ObjectNode> condition) {
        return Await.within(TIMEOUT)
                .showing(() -> request)
                .until(this + ": " + description, () -> exchange(request), condition);
    }

    /// Returns the count of one of the leader's meters.
    long count(String meter) {
        return Objects.requireNonNull(beans).number(meter, "Count");
    }

    /// Returns the directory of a partition on the leader.
    Path directory(String partition) {
        return cluster.member(LEADER).node().dataDirectory().resolve(partition);
    }

    /// Returns the error codes in a response, including 0.
    static List<Errors> errors(JsonNode response) {
        return response.findValues("errorCode").stream()
                .map(code -> Errors.forCode(code.shortValue()))
                .toList();
    }

    static boolean succeeded(JsonNode response) {
        return errors(response).stream().allMatch(Errors.NONE::equals);
    }

    private static boolean isFinal(JsonNode response) {
        return errors(response).stream().noneMatch(TRANSIENT::contains)
                && response.findValues("partitionErrorCode").stream()
                        .noneMatch(code -> TRANSIENT.contains(Errors.forCode(code.shortValue())));
    }

    private ObjectNode exchange(Request request) throws IOException {
        Wire wire = wires.get(request.broker());
        if (wire == null) {
            wire = new Wire(cluster.member(request.broker()).node().port());
            wires.put(request.broker(), wire);
        }
        wire.send(codec.frame(request.api(), request.version(), withTopicIds(request.fields())));
        Wire.Result result = wire.receive(TIMEOUT);
        if (!(result instanceof Wire.Result.Response(ByteBuffer bytes))) {
            throw new AssertionError(
                    "%s sent no response to %s: %s".formatted(this, request, result));
        }
        ObjectNode response = codec.response(request.api(), request.version(), bytes);
        nameTopics(response);
        return response;
    }

    /// Closes the connections, so that a seed does not depend on the requests of earlier ones.
    void disconnect() throws IOException {
        for (Wire wire : wires.values()) {
            wire.close();
        }
        wires.clear();
    }

    private Map<String, Object> withTopicIds(Map<?, ?> struct) {
        Map<String, Object> copy = new HashMap<>();
        struct.forEach((name, value) ->
                copy.put(
                        name.toString(),
                        name.equals("topicId")
                                ? topicIds.getOrDefault(value.toString(), Uuid.ONE_UUID.toString())
                                : withTopicIdsIn(value)));
        return copy;
    }

    private Object withTopicIdsIn(Object value) {
        return switch (value) {
            case Map<?, ?> struct -> withTopicIds(struct);
            case List<?> list -> list.stream().map(this::withTopicIdsIn).toList();
            default -> value;
        };
    }

    /// Learns the IDs that a response has with a name, and adds the name to the others.
    private void nameTopics(JsonNode node) {
        if (node instanceof ObjectNode struct && struct.has("topicId")) {
            String id = struct.path("topicId").asText();
            if (!struct.has("name")) {
                struct.put("name", topicNames.get(id));
            } else if (!id.equals(Uuid.ZERO_UUID.toString())) {
                topicIds.put(struct.path("name").asText(), id);
                topicNames.put(id, struct.path("name").asText());
            }
        }
        node.forEach(this::nameTopics);
    }

    @Override
    public void close() throws IOException {
        try (cluster) {
            disconnect();
            if (beans != null && cluster.member(LEADER).node().process().isAlive()) {
                beans.close();
            }
        }
    }

    @Override
    public String toString() {
        return kind == Node.Kind.KAFKA ? release.toString() : "Odradek";
    }
}
