package dev.odradek.compat.security;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.ClientRelease;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.ForeignClient;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.RoundTrip;
import dev.odradek.compat.harness.SaslLogin;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.StockTool;
import dev.odradek.compat.traffic.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Clients, tools and nodes authenticate with SASL, and get Apache Kafka's error messages when
/// authentication fails.
class SaslIT {
    private static final Kind KIND = Kind.underTest();
    private static final SaslLogin PLAIN = new SaslLogin("PLAIN", "alice", "alice-secret");
    private static final SaslLogin SCRAM = new SaslLogin("SCRAM-SHA-256", "scram", "scram-secret");
    private static final SaslLogin SCRAM_512 = new SaslLogin("SCRAM-SHA-512", "scram", "other");
    private static final SaslLogin NODES = new SaslLogin("SCRAM-SHA-512", "node", "node-secret");
    private static final SaslLogin VOTERS = new SaslLogin("PLAIN", "voter", "voter-secret");
    private static final String PLAIN_ERROR = "Authentication failed: Invalid username or password";
    private static final String SCRAM_ERROR =
            "Authentication failed during authentication due to invalid credentials with SASL"
                    + " mechanism ";

    private static Node node;

    /// Formats the node with its SCRAM users, because it needs one of them itself at startup.
    @BeforeAll
    static void start() {
        var settings = new HashMap<String, String>();
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
        settings.put("listener.name.controller.sasl.enabled.mechanisms", "PLAIN");
        settings.put(PLAIN.setting("PLAINTEXT"), PLAIN.jaas(Map.of("user_alice", "alice-secret")));
        settings.put(SCRAM.setting("PLAINTEXT"), SCRAM.jaas(Map.of()));
        settings.putAll(betweenNodes("PLAINTEXT"));
        node = Node.create("sasl-clients", settings);
        var users = new ArrayList<String>(List.of("--standalone"));
        List.of(SCRAM, SCRAM_512, NODES).forEach(user -> users.addAll(user.addScram()));
        node.format(KIND, users).start(KIND);
    }

    /// Returns the settings for authentication between nodes: SCRAM to brokers, PLAIN to
    /// controllers.
    private static Map<String, String> betweenNodes(String brokers) {
        return Map.of(
                "sasl.mechanism.inter.broker.protocol",
                NODES.mechanism(),
                "sasl.mechanism.controller.protocol",
                VOTERS.mechanism(),
                NODES.setting(brokers),
                NODES.jaas(Map.of("username", NODES.user(), "password", NODES.password())),
                VOTERS.setting("CONTROLLER"),
                VOTERS.jaas(
                        Map.of(
                                "username",
                                VOTERS.user(),
                                "password",
                                VOTERS.password(),
                                "user_" + VOTERS.user(),
                                VOTERS.password())));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /// Clients before 3.9 cannot use SASL on the JVM version that runs these tests.
    @ParameterizedTest
    @EnumSource(names = {"V3_9_2", "CURRENT"})
    void javaClientsAuthenticate(ClientRelease release) {
        for (SaslLogin login : List.of(PLAIN, SCRAM, SCRAM_512)) {
            assertThat(produce(release, login)).as(login.mechanism()).isEqualTo("1");
        }
        assertThatThrownBy(() -> produce(release, PLAIN.wrong())).hasMessageContaining(PLAIN_ERROR);
        assertThatThrownBy(() -> produce(release, SCRAM.wrong()))
                .hasMessageContaining(SCRAM_ERROR + SCRAM.mechanism());
        assertThatThrownBy(
                        () -> produce(release, new SaslLogin("SCRAM-SHA-512", "ghost", "secret")))
                .hasMessageContaining(SCRAM_ERROR + "SCRAM-SHA-512");
    }

    private static String produce(ClientRelease release, SaslLogin login) {
        var task = new Properties();
        task.putAll(login.settings());
        task.put("bootstrap.servers", node.bootstrap());
        task.put("topic", "by-" + login.mechanism());
        task.put("from", "0");
        task.put("count", "1");
        task.put("partitions", "1");
        task.put("max.block.ms", "20000");
        return requireNonNull(release.run("Produce", task).get("acknowledged"));
    }

    /// `OldLibrdkafkaIT` has a correct SCRAM password, which Kafka 4 rejects before 2.6.1.
    @Tag("long")
    @Test
    void librdkafkaAuthenticates() {
        ForeignClient.KCAT.require();
        assertThat(kcat(PLAIN)).anySatisfy(line -> assertThat(line).contains("1 brokers:"));
        assertThat(kcat(PLAIN.wrong())).anySatisfy(line -> assertThat(line).contains(PLAIN_ERROR));
        assertThat(kcat(SCRAM.wrong())).anySatisfy(line -> assertThat(line).contains(SCRAM_ERROR));
    }

    private static List<String> kcat(SaslLogin login) {
        var command = new ArrayList<String>(List.of("kcat", "-L", "-m", "5", "-b"));
        command.add(node.bootstrap());
        command.addAll(login.kcat());
        return Child.run(node.directory(), Map.of(), command).lines();
    }

    @Test
    void toolsCreateUsersAndAuthenticate() {
        var carol = new SaslLogin("SCRAM-SHA-512", "carol", "carol-secret");
        tool(
                        "configs",
                        PLAIN,
                        "--alter",
                        "--entity-type",
                        "users",
                        "--entity-name",
                        "carol",
                        "--add-config",
                        "SCRAM-SHA-512=[password=carol-secret]")
                .succeeded();

        assertThat(tool("topics", carol, "--list").succeeded()).isNotNull();

        StockTool.Result rejected = tool("topics", carol.wrong(), "--list");
        assertThat(rejected.status()).isEqualTo(1);
        assertThat(rejected.output()).contains(SCRAM_ERROR + carol.mechanism());
    }

    private static StockTool.Result tool(String name, SaslLogin login, String... arguments) {
        var all = new ArrayList<String>(List.of("--bootstrap-server", node.bootstrap()));
        all.addAll(List.of("--command-config", login.file(node.directory())));
        all.addAll(List.of(arguments));
        return StockTool.run(name, "", all);
    }

    /// Uses replicas and voters of both kinds, all of which require authentication.
    @Test
    @Tag("long")
    void nodesAuthenticateToEachOther() {
        var settings = new HashMap<>(betweenNodes("BROKERS"));
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,BROKERS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
        settings.put("listener.name.controller.sasl.enabled.mechanisms", "PLAIN");
        settings.put("connections.max.reauth.ms", "3000");
        try (Cluster cluster = Cluster.create("sasl-nodes", Shape.combined(3), settings)) {
            cluster.of(KIND, Kind.KAFKA, KIND)
                    .format(NODES.addScram().toArray(String[]::new))
                    .start();
            var topics = new Topics(cluster.bootstrap());
            topics.create("replicated", 3, Map.of());

            RoundTrip.check(cluster.bootstrap(), "replicated", List.of("one"));
            topics.awaitInSync("replicated", Duration.ofSeconds(30));
            cluster.member(1).stop().start();
            topics.awaitInSync("replicated", Duration.ofSeconds(60));
            RoundTrip.check(cluster.bootstrap(), "replicated", List.of("one", "two"));
        }
    }
}
