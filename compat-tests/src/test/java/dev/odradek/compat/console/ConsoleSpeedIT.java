package dev.odradek.compat.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Browser;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.SaslLogin;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Prints the console's latency for each API response and page, starting with the first request
/// after startup. Runs only with `-Dodradek.console.topics=10000`, which sets the number of topics.
/// Each topic has ten partitions, and every second topic has a consumer group. The times depend on
/// the machine and are not asserted.
@Tag("alone")
@EnabledIfSystemProperty(named = "odradek.console.topics", matches = ".+")
class ConsoleSpeedIT {
    private static final int TOPICS = Integer.getInteger("odradek.console.topics", 0);
    private static final int PARTITIONS = 10;
    private static final int BATCH = 500;
    private static final int ROUNDS = 20;
    private static final int RECORDS = 100;
    private static final int VALUE_BYTES = 100;

    /// The default page size of the API's lists.
    private static final int ROWS = 100;

    /// The API paths, in the order in which the first page requests them.
    private static final List<String> PATHS =
            List.of(
                    "me",
                    "overview",
                    "topics",
                    "topics?search=99",
                    "topics?troubled=true",
                    "topics?sort=size&descending=true",
                    "topic?name=topic-00006",
                    "records?topic=topic-00006&last=50",
                    "groups",
                    "group?id=group-00006",
                    "group?id=wide",
                    "configs?type=broker&name=1",
                    "users",
                    "acls",
                    "quotas",
                    "moves",
                    "quorum",
                    "client-metrics");

    private final int port = Ports.free();
    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void measuresResponsesAndPagesOfLargeCluster() throws Exception {
        Browser.require();
        try (Node node = Node.create("console-speed", settings())) {
            node.environment("KAFKA_HEAP_OPTS", "-Xmx1g");
            node.format(Kind.ODRADEK).start(Kind.ODRADEK);
            fill(node.bootstrap());
            try (Admin admin = Clients.of(node.bootstrap()).admin()) {
                fillLists(admin);
                joinWideGroup(admin, node.bootstrap());
                startReassignments(admin, node);
            }

            node.stop().start(Kind.ODRADEK);
            measure("alice (super user)", "alice");
            node.stop().start(Kind.ODRADEK);
            measure("eve (Describe on half of the topics)", "eve");
            // The producer pushes client metrics.
            try (var _ = producer(node.bootstrap())) {
                System.out.println(Browser.run("speed", address("")));
            }
        }
    }

    private Map<String, String> settings() {
        var alice = new SaslLogin("PLAIN", "alice", "alice-secret");
        var settings = new HashMap<String, String>();
        settings.put("odradek.http.port", Integer.toString(port));
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put(
                alice.setting("LOGIN"),
                alice.jaas(Map.of("user_alice", "alice-secret", "user_eve", "eve-secret")));
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:alice;User:ANONYMOUS");
        return settings;
    }

    private static void fill(String bootstrap) throws Exception {
        try (Admin admin = Clients.of(bootstrap).admin()) {
            for (int from = 0; from < TOPICS; from += BATCH) {
                var topics = new ArrayList<NewTopic>();
                for (int i = from; i < Math.min(TOPICS, from + BATCH); i++) {
                    topics.add(new NewTopic(topic(i), PARTITIONS, (short) 1));
                }
                admin.createTopics(topics).all().get();
            }
            var commits = new ArrayList<KafkaFuture<Void>>();
            var acls = new ArrayList<AclBinding>();
            for (int i = 0; i < TOPICS; i += 2) {
                var offsets = zeroOffsets(List.of(topic(i)));
                commits.add(
                        admin.alterConsumerGroupOffsets("group-%05d".formatted(i), offsets).all());
                if (commits.size() % BATCH == 0) {
                    KafkaFuture.allOf(commits.toArray(KafkaFuture[]::new)).get();
                }
                acls.add(
                        new AclBinding(
                                new ResourcePattern(
                                        ResourceType.TOPIC, topic(i), PatternType.LITERAL),
                                new AccessControlEntry(
                                        "User:eve",
                                        "*",
                                        AclOperation.DESCRIBE,
                                        AclPermissionType.ALLOW)));
            }
            KafkaFuture.allOf(commits.toArray(KafkaFuture[]::new)).get();
            produce(bootstrap);
            for (int from = 0; from < acls.size(); from += BATCH) {
                admin.createAcls(acls.subList(from, Math.min(acls.size(), from + BATCH)))
                        .all()
                        .get();
            }
        }
    }

    /// Gives the groups on the first page some lag. Topic 6 gets control characters, and topic 7
    /// gets JSON.
    private static void produce(String bootstrap) throws Exception {
        try (var producer = producer(bootstrap)) {
            String items = "{\"article\":4711,\"count\":2},".repeat(36);
            for (int i = 0; i < PARTITIONS * RECORDS; i++) {
                byte[] key = ("order-" + i).getBytes(StandardCharsets.UTF_8);
                byte[] json = ("[" + i + "," + items + "null]").getBytes(StandardCharsets.UTF_8);
                var _ = producer.send(new ProducerRecord<>(topic(7), key, json));
            }
            for (int i = 0; i < Math.min(TOPICS, 200); i += 2) {
                for (int record = 0; record < (i == 6 ? RECORDS : 1); record++) {
                    producer.send(new ProducerRecord<>(topic(i), 0, null, new byte[VALUE_BYTES]))
                            .get();
                }
            }
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(String bootstrap) {
        return Clients.of(bootstrap).producer();
    }

    private static Map<TopicPartition, OffsetAndMetadata> zeroOffsets(List<String> topics) {
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (String topic : topics) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                offsets.put(new TopicPartition(topic, partition), new OffsetAndMetadata(0));
            }
        }
        return offsets;
    }

    /// Creates a full page each of users, quotas and client metrics subscriptions.
    private static void fillLists(Admin admin) throws Exception {
        var users = new ArrayList<UserScramCredentialAlteration>();
        var quotas = new ArrayList<ClientQuotaAlteration>();
        var subscriptions = new HashMap<ConfigResource, Collection<AlterConfigOp>>();
        var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        var rate = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6));
        for (int i = 0; i < ROWS; i++) {
            String name = "team-" + i;
            users.add(new UserScramCredentialUpsertion(name, scram, "secret"));
            quotas.add(
                    new ClientQuotaAlteration(new ClientQuotaEntity(Map.of("user", name)), rate));
            subscriptions.put(
                    new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name),
                    List.of(
                            set("metrics", "org.apache.kafka.producer."),
                            set("interval.ms", "1000")));
        }
        admin.alterUserScramCredentials(users).all().get();
        admin.alterClientQuotas(quotas).all().get();
        admin.incrementalAlterConfigs(subscriptions).all().get();
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    /// Creates a group that reads 1,000 partitions. Its member is static, so it remains after
    /// closing.
    private static void joinWideGroup(Admin admin, String bootstrap) throws Exception {
        List<String> topics = IntStream.range(0, ROWS).mapToObj(ConsoleSpeedIT::topic).toList();
        admin.alterConsumerGroupOffsets("wide", zeroOffsets(topics)).all().get();
        var clients =
                Clients.of(bootstrap)
                        .with("group.id", "wide")
                        .with("group.instance.id", "only")
                        .with("session.timeout.ms", "1800000")
                        .with("enable.auto.commit", "false");
        try (var consumer = clients.consumer()) {
            consumer.subscribe(topics);
            assertThat(consumer.poll(Duration.ofMinutes(1)).count()).isPositive();
        }
    }

    /// Starts a full page of reassignments that never complete, because their target broker is
    /// stopped.
    private static void startReassignments(Admin admin, Node first) throws Exception {
        String listener = "PLAINTEXT://127.0.0.1:" + Ports.free();
        var settings =
                Map.of(
                        "node.id",
                        "2",
                        "process.roles",
                        "broker",
                        "listeners",
                        listener,
                        "advertised.listeners",
                        listener,
                        "controller.quorum.bootstrap.servers",
                        first.bootstrap("CONTROLLER"));
        try (Node second = Node.create("console-speed-2", settings)) {
            second.format(Kind.ODRADEK, List.of()).start(Kind.ODRADEK).stop();
        }
        var moves = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
        for (int i = 0; i < ROWS; i++) {
            moves.put(
                    new TopicPartition(topic(ROWS + i), 0),
                    Optional.of(new NewPartitionReassignment(List.of(2))));
        }
        admin.alterPartitionReassignments(moves).all().get();
    }

    private static String topic(int number) {
        return "topic-%05d".formatted(number);
    }

    private String address(String path) {
        return "http://127.0.0.1:" + port + path;
    }

    /// Prints the response time of each API path for a user.
    private void measure(String description, String user) throws IOException, InterruptedException {
        // Warm up the HTTP client.
        for (int i = 0; i < ROUNDS; i++) {
            assertThat(send(HttpRequest.newBuilder(URI.create(address("/health/live")))))
                    .extracting(HttpResponse::statusCode)
                    .isEqualTo(200);
        }
        System.out.println("Response time in ms for " + description + ": first, median");
        double login = System.nanoTime();
        HttpResponse<String> session =
                send(
                        HttpRequest.newBuilder(URI.create(address("/console/api/login")))
                                .header("Content-Type", "application/json")
                                .header("X-Odradek-Console", "1")
                                .POST(
                                        BodyPublishers.ofString(
                                                "{\"user\":\"%s\",\"password\":\"%s-secret\"}"
                                                        .formatted(user, user))));
        System.out.printf(Locale.ROOT, "%-40s %6.1f%n", "login", millisSince(login));
        assertThat(session.statusCode()).as(session.body()).isEqualTo(200);
        String cookie = session.headers().firstValue("Set-Cookie").orElseThrow().split(";")[0];
        for (String path : PATHS) {
            var times = new ArrayList<Double>();
            for (int i = 0; i <= ROUNDS; i++) {
                double start = System.nanoTime();
                HttpResponse<String> response =
                        send(
                                HttpRequest.newBuilder(URI.create(address("/console/api/" + path)))
                                        .header("Cookie", cookie));
                times.add(millisSince(start));
                assertThat(response.statusCode()).as(path + response.body()).isIn(200, 403, 404);
            }
            double first = times.removeFirst();
            times.sort(null);
            System.out.printf(
                    Locale.ROOT, "%-40s %6.1f %6.1f%n", path, first, times.get(ROUNDS / 2));
        }
    }

    private static double millisSince(double startNanos) {
        return (System.nanoTime() - startNanos) / 1e6;
    }

    private HttpResponse<String> send(HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return client.send(request.build(), BodyHandlers.ofString());
    }
}
