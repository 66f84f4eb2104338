package dev.odradek.compat.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `odradek-mirror.sh` between two nodes, over TLS and SASL. The user `mirror` has exactly the
/// permissions that the manual lists, and `guest` may only describe.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MirrorCommandIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String PLAIN = PlainLoginModule.class.getName() + " required ";
    private static final String BOTH = "--source source --target target ";

    private final Path files = Home.work().resolve("mirror-command");
    private final Certificates certificates = Certificates.make(files.resolve("tls"), "node");
    @AutoClose private final Node source = node("source");
    @AutoClose private final Node target = node("target");

    @BeforeAll
    void start() throws Exception {
        source.start(Kind.ODRADEK);
        target.start(Kind.ODRADEK);
        allow(source, "mirror", ResourceType.TOPIC, "read", "describe_configs");
        allow(source, "mirror", ResourceType.GROUP, "describe");
        allow(source, "mirror", ResourceType.CLUSTER, "describe");
        allow(source, "guest", ResourceType.TOPIC, "describe");
        allow(source, "guest", ResourceType.GROUP, "describe");
        allow(
                target,
                "mirror",
                ResourceType.TOPIC,
                "create",
                "read",
                "write",
                "delete",
                "alter",
                "alter_configs");
        allow(target, "mirror", ResourceType.GROUP, "read");
        allow(target, "mirror", ResourceType.CLUSTER, "alter");
        writeClient("source", source, "mirror", Map.of());
        writeClient("target", target, "mirror", Map.of());
        writeClient(
                "down", source, "mirror", Map.of("bootstrap.servers", "127.0.0.1:" + Ports.free()));
    }

    @Test
    void copiesDescribesStopsAndRestarts() throws Exception {
        produce(source, "shop-orders", 3);
        produce(source, "shop-returns", 1);
        commit("billing", "shop-orders");
        assertThat(mirror(0, BOTH + "check --topics shop.* --groups billing"))
                .startsWith("Ready to mirror. Topics: 2, partitions: 2, groups: 1, size: 0.0 MB\n");

        String metrics = "127.0.0.1:" + Ports.free();
        try (Child copier = launch(BOTH + "run --topics shop.* --metrics " + metrics)) {
            await(copier, "records left: 0, time left: 0:00:00");
            try (var page = URI.create("http://" + metrics + "/metrics").toURL().openStream()) {
                assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                        .contains(
                                "odradek_mirror_copier_lagrecords{topic=\"shop-orders\"} 0",
                                "odradek_mirror_copier_blockedpartitions{",
                                "odradek_mirror_copier_skippedrecords{",
                                "odradek_mirror_copier_copied_bytes_total ");
            }
            assertThat(mirror(0, BOTH + "stop --topics shop-orders"))
                    .contains("Topic shop-orders is writable");
        }

        produce(source, "shop-returns", 2);
        commit("refunds", "shop-returns");
        assertThat(mirror(0, BOTH + "describe"))
                .containsPattern("shop-returns +copying +2 +\\d{4}\n")
                .containsPattern("refunds is behind .* of shop-returns-0");
        assertThat(mirror(1, "--json --source down --target target describe"))
                .contains(
                        "\"stage\":\"copying\",\"lagRecords\":null,\"lagSeconds\":null",
                        "Cannot connect to the source");

        assertThat(mirror(0, "--target target stop --now --topics shop.*"))
                .contains("Topic shop-returns is writable");
        try (Child copier = launch(BOTH + "run --topics shop.* --json")) {
            await(copier, "\"type\":\"progress\"");
            assertThat(copier.out().lines()).allMatch(line -> line.startsWith("{\"type\":"));
            assertThat(copier.out())
                    .contains("Skipping topic shop-orders, whose mirror was stopped");
        }
    }

    @Test
    void createsNothingIfANameIsTaken() throws Exception {
        produce(source, "name-free", 1);
        produce(source, "name-taken", 1);
        produce(target, "name-taken", 1);

        assertThat(mirror(1, BOTH + "run --topics name.*"))
                .contains("Topic name-taken already exists in the target");
        try (Admin admin = admin(target)) {
            assertThat(admin.listTopics().names().get()).doesNotContain("name-free");
        }
    }

    @Test
    void namesWhatTheSelectionMisses() throws Exception {
        produce(source, "app-repartition", 1);
        commit("app", "app-repartition");

        assertThat(mirror(0, BOTH + "check --topics app.*,ap --groups ap"))
                .contains(
                        "groups: 0,",
                        "No topic of the source matches ap in --topics",
                        "No group of the source matches ap in --groups",
                        "Group app has offsets in the selected topics, but is not copied")
                .doesNotContain("app-repartition");
    }

    @Test
    void warnsOnceOfTopicsThatLoseRecords() throws Exception {
        for (String topic : List.of("log-a", "log-b", "log-whole")) {
            produce(source, topic, 2);
        }
        try (Admin admin = admin(source)) {
            var first = RecordsToDelete.beforeOffset(1);
            admin.deleteRecords(
                            Map.of(
                                    new TopicPartition("log-a", 0),
                                    first,
                                    new TopicPartition("log-b", 0),
                                    first))
                    .all()
                    .get();
        }

        assertThat(mirror(0, BOTH + "check --topics log.* --json"))
                .containsOnlyOnce("Raise its retention")
                .contains("\"names\":[\"log-a\",\"log-b\"]")
                .containsPattern("\"bytes\":\\d{3},");
    }

    @Test
    void aclsNamesTheMissingPermission() throws IOException {
        writeClient("source-guest", source, "guest", Map.of());

        assertThat(mirror(1, "--source source-guest --target target acls"))
                .contains("Cannot read the ACLs of the source", "DESCRIBE on the cluster");
    }

    @Test
    void exitsIfCredentialsAreRejected() throws IOException {
        writeClient("stranger", source, "stranger", Map.of());

        assertThat(mirror(1, "--source stranger --target target check --topics a"))
                .containsPattern("(?i)error: Cannot connect to the source.*authentication");
    }

    @Test
    void warnsOfIgnoredSecuritySettings() throws IOException {
        Files.writeString(
                files.resolve("misspelt"),
                "security.protocl=SASL_SSL\nsasl.mechanism=PLAIN\nbootstrap.servers="
                        + source.bootstrap());

        assertThat(mirror(0, "--source misspelt --target target check --topics a"))
                .contains("misspelt does not set security.protocol");
    }

    @Test
    void namesMissingPermissions() throws Exception {
        produce(source, "private", 1);
        commit("audit", "private");
        produce(source, "public", 1);
        commit("unrelated", "public");
        writeClient("source-guest", source, "guest", Map.of());
        writeClient("target-guest", target, "guest", Map.of());

        assertThat(mirror(1, "--source source-guest --target target-guest check --topics private"))
                .contains(
                        "source needs the permissions [READ, DESCRIBE_CONFIGS] on topic private",
                        "target needs the permissions [READ, WRITE, DELETE, ALTER, ALTER_CONFIGS]",
                        "target needs the permission ALTER on the cluster",
                        "cannot create the mirror private",
                        "READ on group audit",
                        "Cannot read the ACLs of the source")
                .doesNotContain("unrelated");
    }

    @Test
    void stopsNothingWithoutPermissionOnCluster() throws Exception {
        produce(target, "guarded", 1);
        allow(
                target,
                "guest",
                new ResourcePattern(ResourceType.TOPIC, "guarded", PatternType.LITERAL),
                "all");
        writeClient("target-guest", target, "guest", Map.of());

        assertThat(mirror(1, "--target target-guest stop --now --topics guarded"))
                .contains("No mirror was stopped", "needs the permission ALTER on the cluster");
    }

    @Test
    void addsOnlyMissingAcls() {
        assertThat(mirror(0, BOTH + "check --topics a"))
                .contains("The target lacks 5 of the source's");
        assertThat(mirror(0, BOTH + "acls --dry-run")).contains("ACLs missing: 5");
        assertThat(mirror(0, BOTH + "acls"))
                .contains("ALLOW User:guest from * to DESCRIBE TOPIC * (LITERAL)", "ACLs added: 5");
        var _ =
                Await.until(
                        "the broker to apply the ACLs",
                        () -> mirror(0, BOTH + "acls --dry-run"),
                        "ACLs missing: 0\n"::equals);
        assertThat(mirror(0, BOTH + "check --topics a")).doesNotContain("ACLs");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 | --source down --target target check --topics a   | Cannot connect to the source
                    1 | --source source --target down run --topics a     | Cannot connect to the target
                    1 | --source target --target target run --topics a   | are the same cluster
                    1 | --source absent --target target describe         | no such file
                    2 | --target target stop --topics a                  | --source is required
                    2 | --source source --target target check --topics * | is not a regular expression
                    0 | stop --help                                      | --now
                    """)
    void explainsWrongArguments(int status, String arguments, String message) {
        assertThat(mirror(status, arguments)).contains(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    bootstrap.servers | ''             | bootstrap.servers is not set
                    security.protocol | SSL            | Check bootstrap.servers, security.protocol
                    security.protocol | TLS            | must be PLAINTEXT, SSL
                    bootstrap.servers | 127.0.0.1      | must be a list of HOST:PORT
                    sasl.jaas.config  | org.Absent required; | The SASL mechanism PLAIN cannot be used: the JAAS login failed
                    """)
    void explainsWrongSettings(String name, String value, String message) throws IOException {
        writeClient("wrong", source, "mirror", Map.of(name, value));
        try (Child check = launch("--source wrong --target target check --topics a --json")) {
            await(check, message);
        }
    }

    @ParameterizedTest
    @CsvSource({"sasl.mechanism", "sasl.jaas.config"})
    void namesMisspeltSaslKey(String key) throws IOException {
        String settings = Files.readString(files.resolve("target"));
        Files.writeString(files.resolve("typo"), settings.replace(key, key + "s"));

        assertThat(mirror(1, "--source source --target typo describe"))
                .contains(key + " is not set");
    }

    private Node node(String name) {
        var settings = new HashMap<>(certificates.settings("node"));
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL");
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put(
                "listener.name.secure.plain.sasl.jaas.config",
                PLAIN + "user_mirror=secret user_guest=secret;");
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ANONYMOUS");
        return Node.create("mirror-command-" + name, settings)
                .format(Kind.ODRADEK, List.of("--standalone", "-t", name + "A".repeat(16)));
    }

    private void writeClient(String file, Node node, String user, Map<String, String> overrides)
            throws IOException {
        var client = new Properties();
        client.putAll(certificates.trust());
        client.setProperty("bootstrap.servers", node.bootstrap("SECURE"));
        client.setProperty("security.protocol", "SASL_SSL");
        client.setProperty("sasl.mechanism", "PLAIN");
        client.setProperty("sasl.jaas.config", PLAIN + "username=" + user + " password=secret;");
        client.putAll(overrides);
        try (var out = Files.newOutputStream(files.resolve(file))) {
            client.store(out, null);
        }
    }

    private Child launch(String arguments) {
        return Child.start(files, "copier", Map.of(), command(arguments));
    }

    private String mirror(int status, String arguments) {
        Child.Ended ended = Child.run(files, Map.of(), command(arguments));
        assertThat(ended.status()).as("%s", ended).isEqualTo(status);
        return ended.out() + ended.err();
    }

    private static List<String> command(String arguments) {
        String script = Home.checkout().resolve("bin/odradek-mirror.sh").toString();
        return Stream.concat(Stream.of(script), Stream.of(arguments.split(" "))).toList();
    }

    private static void await(Child child, String text) {
        child.awaitOutput(text, out -> out.contains(text), TIMEOUT);
    }

    private static Admin admin(Node node) {
        return Admin.create(Map.of("bootstrap.servers", node.bootstrap()));
    }

    private static void allow(Node node, String user, ResourceType type, String... operations)
            throws Exception {
        var resource =
                new ResourcePattern(
                        type,
                        type == ResourceType.CLUSTER ? "kafka-cluster" : "*",
                        PatternType.LITERAL);
        allow(node, user, resource, operations);
    }

    private static void allow(
            Node node, String user, ResourcePattern resource, String... operations)
            throws Exception {
        try (Admin admin = admin(node)) {
            for (String operation : operations) {
                var entry =
                        new AccessControlEntry(
                                "User:" + user,
                                "*",
                                AclOperation.fromString(operation),
                                AclPermissionType.ALLOW);
                admin.createAcls(List.of(new AclBinding(resource, entry))).all().get();
            }
        }
    }

    private void commit(String group, String topic) throws Exception {
        try (Admin admin = admin(source)) {
            admin.alterConsumerGroupOffsets(
                            group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1)))
                    .all()
                    .get();
        }
    }

    /// Writes records that are an hour old.
    private static void produce(Node node, String topic, int count) throws Exception {
        long timestampMs = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
        var text = new StringSerializer();
        try (var producer =
                new KafkaProducer<>(Map.of("bootstrap.servers", node.bootstrap()), text, text)) {
            for (int i = 0; i < count; i++) {
                producer.send(new ProducerRecord<>(topic, 0, timestampMs, "key", "value")).get();
            }
        }
    }
}
