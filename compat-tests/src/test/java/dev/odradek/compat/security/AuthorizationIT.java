package dev.odradek.compat.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Recording;
import dev.odradek.compat.hostile.Wire;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Calls every API with each permission denied in turn, and checks that the client gets the same
/// response as from Apache Kafka. No client authenticates, so the ACLs distinguish the client from
/// the administrator by its address.
class AuthorizationIT {
    private static final String CLIENT = "127.0.0.2";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Map<String, String> SETTINGS =
            Map.of(
                    "authorizer.class.name",
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "allow.everyone.if.no.acl.found",
                    "true",
                    // List responses then show the same state for a streams group, however long the
                    // requests take.
                    "group.streams.initial.rebalance.delay.ms",
                    "0");

    private static final Map<ResourceType, List<AclOperation>> PERMISSIONS =
            new TreeMap<>(
                    Map.of(
                            ResourceType.TOPIC,
                            List.of(
                                    AclOperation.READ,
                                    AclOperation.WRITE,
                                    AclOperation.CREATE,
                                    AclOperation.DELETE,
                                    AclOperation.ALTER,
                                    AclOperation.DESCRIBE,
                                    AclOperation.DESCRIBE_CONFIGS,
                                    AclOperation.ALTER_CONFIGS,
                                    AclOperation.ALL),
                            ResourceType.GROUP,
                            List.of(
                                    AclOperation.READ,
                                    AclOperation.DELETE,
                                    AclOperation.DESCRIBE,
                                    AclOperation.DESCRIBE_CONFIGS,
                                    AclOperation.ALL),
                            ResourceType.TRANSACTIONAL_ID,
                            List.of(AclOperation.DESCRIBE, AclOperation.WRITE, AclOperation.ALL),
                            ResourceType.CLUSTER,
                            List.of(
                                    AclOperation.CREATE,
                                    AclOperation.ALTER,
                                    AclOperation.DESCRIBE,
                                    AclOperation.CLUSTER_ACTION,
                                    AclOperation.DESCRIBE_CONFIGS,
                                    AclOperation.ALTER_CONFIGS,
                                    AclOperation.IDEMPOTENT_WRITE,
                                    AclOperation.ALL)));

    private static final Recording KAFKA = new Recording("authorization");

    @Test
    void deniedRequestsGetSameResponsesAsFromKafka() throws Exception {
        KAFKA.assertMatchesOdradek(responses(Node.Kind.ODRADEK).lines());
    }

    @Tag("long")
    @Test
    void recordingMatchesKafka() throws Exception {
        KAFKA.assertMatchesKafka(responses(Node.Kind.KAFKA).lines());
    }

    /// The broker creates the internal topics of a streams group with the permissions of its
    /// members.
    @Tag("long")
    @Test
    void reportsMissingInternalTopicsWithoutCreatePermission() throws Exception {
        Node.Kind kind = Node.Kind.underTest();
        try (Node node = Node.create("authorization-streams", SETTINGS)) {
            node.format(kind).start(kind);
            try (Admin admin = Clients.of(node.bootstrap()).admin()) {
                prepare(node, admin);
                var denied =
                        List.of(
                                denial(ResourceType.TOPIC, AclOperation.CREATE),
                                denial(ResourceType.CLUSTER, AclOperation.CREATE));
                admin.createAcls(denied).all().get();
                awaitAcls(List.of(admin), denied, true);
            }

            try (var wire = new Wire(node.port(), InetAddress.getByName(CLIENT))) {
                wire.send(Wire.frame(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, counting()));
                assertThat(wire.receive(TIMEOUT))
                        .isInstanceOfSatisfying(
                                Wire.Result.Response.class,
                                response ->
                                        assertThat(text(response.bytes()))
                                                .contains(
                                                        "Internal topics are missing:"
                                                                + " counts-changelog; Unauthorized"
                                                                + " to CREATE on topics"
                                                                + " counts-changelog."));
            }
        }
    }

    private static String text(ByteBuffer response) {
        return StandardCharsets.ISO_8859_1.decode(response).toString();
    }

    /// Returns the first heartbeat of a member whose topology counts its input.
    private static StreamsGroupHeartbeatRequestData counting() {
        var changelog =
                new StreamsGroupHeartbeatRequestData.TopicInfo().setName("counts-changelog");
        var subtopology =
                new StreamsGroupHeartbeatRequestData.Subtopology()
                        .setSubtopologyId("0")
                        .setSourceTopics(List.of("seen"))
                        .setStateChangelogTopics(List.of(changelog));
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId("counts")
                .setMemberId("counter")
                .setRebalanceTimeoutMs(30_000)
                .setProcessId("process")
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(
                        new StreamsGroupHeartbeatRequestData.Topology()
                                .setSubtopologies(List.of(subtopology)));
    }

    private static Responses responses(Node.Kind kind) throws Exception {
        String name = "authorization-" + kind.name().toLowerCase(Locale.ROOT);
        try (Node node = Node.create(name, SETTINGS)) {
            node.format(kind).start(kind);
            int controller = controllerPort(node);
            try (Admin brokerAdmin = Clients.of(node.bootstrap()).admin();
                    Admin controllerAdmin =
                            Clients.ofControllers("127.0.0.1:" + controller).admin()) {
                prepare(node, brokerAdmin);
                var lists = List.of(brokerAdmin, controllerAdmin);
                var responses =
                        new Responses(node.port(), controller, InetAddress.getByName(CLIENT));
                responses.collect(Responses.NOTHING_DENIED);
                for (List<AclBinding> denied : denials()) {
                    brokerAdmin.createAcls(denied).all().get();
                    awaitAcls(lists, denied, true);
                    responses.collect(text(denied));
                    brokerAdmin
                            .deleteAcls(denied.stream().map(AclBinding::toFilter).toList())
                            .all()
                            .get();
                    awaitAcls(lists, denied, false);
                }
                return responses;
            }
        }
    }

    private static int controllerPort(Node node) throws IOException {
        return Files.readAllLines(node.propertiesFile()).stream()
                .filter(line -> line.startsWith("controller.quorum.bootstrap.servers="))
                .map(line -> Integer.parseInt(line.substring(line.lastIndexOf(':') + 1)))
                .findFirst()
                .orElseThrow();
    }

    /// Creates a topic, a group and a transactional ID. Also adds ACLs that allow everything to
    /// everyone, so that adding one denial does not change the other permissions.
    private static void prepare(Node node, Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("seen", 1, (short) 1))).all().get();
        admin.alterConsumerGroupOffsets(
                        "readers", Map.of(new TopicPartition("seen", 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        try (var producer =
                Clients.of(node.bootstrap()).with("transactional.id", "writer").producer()) {
            producer.initTransactions();
        }
        List<AclBinding> all =
                PERMISSIONS.keySet().stream()
                        .map(type -> entry(type, "*", AclOperation.ALL, AclPermissionType.ALLOW))
                        .toList();
        admin.createAcls(all).all().get();
        awaitAcls(List.of(admin), all, true);
    }

    private static AclBinding entry(
            ResourceType type, String host, AclOperation operation, AclPermissionType permission) {
        String name = type == ResourceType.CLUSTER ? "kafka-cluster" : "*";
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", host, operation, permission));
    }

    /// Returns each permission on its own, and combinations of permissions that can substitute for
    /// each other.
    private static List<List<AclBinding>> denials() {
        List<List<AclBinding>> denials = new ArrayList<>();
        PERMISSIONS.forEach((type, operations) ->
                operations.forEach(operation -> denials.add(List.of(denial(type, operation)))));
        for (AclOperation operation :
                List.of(AclOperation.CREATE, AclOperation.DELETE, AclOperation.ALL)) {
            denials.add(
                    List.of(
                            denial(ResourceType.TOPIC, operation),
                            denial(ResourceType.CLUSTER, operation)));
        }
        denials.add(
                List.of(
                        denial(ResourceType.GROUP, AclOperation.DESCRIBE),
                        denial(ResourceType.CLUSTER, AclOperation.DESCRIBE)));
        denials.add(
                PERMISSIONS.keySet().stream().map(type -> denial(type, AclOperation.ALL)).toList());
        return denials;
    }

    private static AclBinding denial(ResourceType type, AclOperation operation) {
        return entry(type, CLIENT, operation, AclPermissionType.DENY);
    }

    private static String text(List<AclBinding> denied) {
        return denied.stream()
                .map(entry -> entry.entry().operation() + " " + entry.pattern().resourceType())
                .sorted()
                .toList()
                .toString();
    }

    /// Brokers and controllers apply a change a moment after it is acknowledged.
    private static void awaitAcls(List<Admin> nodes, List<AclBinding> entries, boolean present) {
        for (Admin node : nodes) {
            Await.within(TIMEOUT)
                    .until(
                            entries + " present: " + present,
                            () -> aclsMatch(node, entries, present));
        }
    }

    private static boolean aclsMatch(Admin node, List<AclBinding> entries, boolean present)
            throws ExecutionException, InterruptedException {
        Collection<AclBinding> known = node.describeAcls(AclBindingFilter.ANY).values().get();
        return present ? known.containsAll(entries) : entries.stream().noneMatch(known::contains);
    }
}
