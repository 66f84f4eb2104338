package dev.odradek.compat.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.SaslLogin;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Checks a new node against a running Kafka controller, which has a listener for each protocol.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RegistrationCheckIT {
    private static final SaslLogin NODE = new SaslLogin("PLAIN", "node", "node-secret");
    private static final SaslLogin GUEST = new SaslLogin("PLAIN", "guest", "guest-secret");
    private static final String PROTOCOLS = "listener.security.protocol.map";
    private static final String CONTROLLERS = "controller.quorum.bootstrap.servers";

    private final Certificates certificates =
            Certificates.make(Home.work().resolve("registration-certificates"), "node");
    private Node controller;

    @BeforeAll
    void startController() {
        var settings = new HashMap<>(certificates.settings("node"));
        settings.put(PROTOCOLS, "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL");
        settings.put("controller.listener.names", "CONTROLLER,SECURE");
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put(
                NODE.setting("SECURE"),
                NODE.jaas(Map.of("user_node", NODE.password(), "user_guest", GUEST.password())));
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:node;User:ANONYMOUS");
        controller = Node.create("registration-controller", settings);
        controller.format(Kind.KAFKA).start(Kind.KAFKA);
    }

    @AfterAll
    void stopController() {
        controller.close();
    }

    @Test
    void passesBrokerWithValidCredentials() throws IOException {
        CheckResult check = check(secure(NODE));

        assertThat(check.problems()).isEmpty();
        assertThat(check.messages("notChecked"))
                .noneMatch(each -> each.contains("active controller"));
    }

    @Test
    void findsMissingPermission() throws IOException {
        assertProblem(check(secure(GUEST)), "ClusterAction");
    }

    @Tag("long")
    @Test
    void findsWrongPassword() throws IOException {
        CheckResult check = check(secure(NODE.wrong()));

        assertProblem(check, "Authentication to");
        assertThat(check.report().toString()).doesNotContain("-secret");
    }

    @Tag("long")
    @Test
    void findsUntrustedCertificate() throws IOException {
        Map<String, String> settings = secure(NODE);
        settings.keySet().removeAll(certificates.trust().keySet());

        assertProblem(check(settings), "SSL handshake failed");
    }

    @Tag("long")
    @Test
    void findsWrongProtocol() throws IOException {
        assertProblem(
                check(Map.of(PROTOCOLS, "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT")),
                "requests over SSL");
    }

    @Tag("long")
    @Test
    void findsAddressOfABrokerListener() throws IOException {
        assertProblem(
                check(Map.of(CONTROLLERS, controller.bootstrap())), "not a controller listener");
    }

    @Test
    void findsDuplicateNodeId() throws IOException {
        assertProblem(check(Map.of("node.id", "1"), "node.id=1"), "running on other directories");
    }

    @Test
    void findsCopiedDirectory() throws IOException {
        String copied = Files.readString(controller.dataDirectory().resolve("meta.properties"));

        assertProblem(check(Map.of(), copied, "node.id=2"), "a copy of a directory of node 1");
    }

    @Test
    void findsCombinedNodeOfAnotherCluster() throws IOException {
        assertProblem(
                check(
                        combined(controller.bootstrap("CONTROLLER")),
                        "cluster.id=b3RoZXItY2x1c3Rlci0wMQ"),
                "does not belong to this node's cluster");
    }

    @Test
    void onlyAControllerCanStartFirst() throws IOException {
        String down = "127.0.0.1:" + Ports.free();
        CheckResult first = check(combined(down));

        assertThat(first.problems()).isEmpty();
        assertThat(first.messages("warnings")).anyMatch(each -> each.contains(down));
        assertProblem(check(Map.of(CONTROLLERS, down)), "accepts no connections");
    }

    @Tag("long")
    @Test
    void findsQuorumWithoutLeader() throws IOException {
        try (Node lonely = Node.create("registration-no-leader", Map.of())) {
            lonely.format(Kind.ODRADEK, List.of("--no-initial-controllers")).launch(Kind.ODRADEK);
            var settings = Map.of(CONTROLLERS, lonely.bootstrap("CONTROLLER"));
            Await.until(
                    "the controller listener",
                    () -> isListening(lonely.port("CONTROLLER")),
                    is -> is);

            assertProblem(check(settings), "the quorum has no leader");
        }
    }

    private static boolean isListening(int port) {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private Map<String, String> secure(SaslLogin login) {
        var settings = new HashMap<>(certificates.trust());
        settings.put(PROTOCOLS, "PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL");
        settings.put(CONTROLLERS, controller.bootstrap("SECURE"));
        settings.put("controller.listener.names", "SECURE");
        settings.put("sasl.mechanism.controller.protocol", "PLAIN");
        settings.put(login.setting("SECURE"), login.settings().get("sasl.jaas.config"));
        return settings;
    }

    private static Map<String, String> combined(String controllers) {
        String listeners =
                "PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d"
                        .formatted(Ports.free(), Ports.free());
        return Map.of(
                "process.roles",
                "broker,controller",
                "listeners",
                listeners,
                CONTROLLERS,
                controllers);
    }

    /// Checks broker 2 on a new directory.
    ///
    /// @param identity lines that override those of its `meta.properties`
    private CheckResult check(Map<String, String> overrides, String... identity)
            throws IOException {
        var settings = new HashMap<>(overrides);
        settings.putIfAbsent("node.id", "2");
        settings.putIfAbsent("process.roles", "broker");
        settings.putIfAbsent("listeners", "PLAINTEXT://127.0.0.1:" + Ports.free());
        settings.putIfAbsent(CONTROLLERS, controller.bootstrap("CONTROLLER"));
        settings.put("advertised.listeners", settings.get("listeners"));
        try (Node node = Node.create("registration-broker", settings)) {
            var lines =
                    new ArrayList<>(
                            List.of("version=1", "node.id=2", "cluster.id=" + Node.CLUSTER_ID));
            lines.addAll(List.of(identity));
            Files.write(
                    Files.createDirectories(node.dataDirectory()).resolve("meta.properties"),
                    lines);
            return CheckResult.of(node);
        }
    }

    private static void assertProblem(CheckResult check, String cause) {
        assertThat(check.problems()).singleElement().asString().contains(cause);
        assertThat(check.status()).isEqualTo(1);
    }
}
