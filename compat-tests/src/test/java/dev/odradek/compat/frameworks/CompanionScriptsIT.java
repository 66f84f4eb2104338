package dev.odradek.compat.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.NumberedTopic;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.StockTool;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// Runs the scripts whose class paths include the jars of Connect or of an older Kafka release.
@Tag("long")
class CompanionScriptsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    private static final String WORKER =
            """
            bootstrap.servers=%s
            group.id=workers
            key.converter=org.apache.kafka.connect.converters.ByteArrayConverter
            value.converter=org.apache.kafka.connect.converters.ByteArrayConverter
            config.storage.topic=configs
            config.storage.replication.factor=1
            offset.storage.topic=offsets
            offset.storage.replication.factor=1
            status.storage.topic=status
            status.storage.replication.factor=1
            """;

    private static final String TROGDOR =
            """
            {"platform": "org.apache.kafka.trogdor.basic.BasicPlatform",
             "nodes": {"node0": {"hostname": "127.0.0.1", "trogdor.agent.port": %d}}}
            """;

    private static final String CONNECTION_STRESS =
            """
            {"class": "org.apache.kafka.trogdor.workload.ConnectionStressSpec", "durationMs": 3000,
             "clientNode": ["node0"], "bootstrapServers": "%s", "targetConnectionsPerSec": 20,
             "numThreads": 1, "action": "CONNECT"}
            """;

    private static final Pattern TASK_STATUS =
            Pattern.compile("Task succeeded with status [^}]*}|Task failed");

    private Node node;

    @BeforeEach
    void startNode(TestInfo test) {
        node = Node.create(test.getTestMethod().orElseThrow().getName(), Map.of());
        node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);
    }

    @AfterEach
    void stopNode() {
        node.close();
    }

    @Test
    void mirrorMakerCopiesTopicWithSampleConfiguration() throws IOException {
        var original = new NumberedTopic(node.bootstrap(), "orders", 1, 100);
        original.write();
        // Both aliases name the same node, so only one direction and one topic are replicated.
        String sample =
                Files.readString(Home.checkout().resolve("config/connect-mirror-maker.properties"))
                        .replaceAll("(bootstrap.servers = ).*", "$1" + node.bootstrap())
                        .replace("A->B.topics = .*", "A->B.topics = orders")
                        .replace("B->A.enabled = true", "B->A.enabled = false");
        // By default, three scans of the class path take most of the time.
        for (String scope : List.of("", "A.", "B.")) {
            sample += "\n" + scope + "plugin.discovery = service_load";
        }

        try (Child _ = start("connect-mirror-maker.sh", write(sample))) {
            original.copiedTo("A.orders").checkCommitted();
        }
    }

    @Test
    void internalTopicsScriptCreatesTopicsOfWorker() throws IOException {
        String worker = write(WORKER.formatted(node.bootstrap()));

        try (Child tool =
                start("connect-internal-topics.sh", "create", "--worker-config", worker)) {
            assertThat(tool.awaitExit(TIMEOUT)).as(tool::printed).isZero();
        }
        String topics =
                StockTool.run("topics", "--bootstrap-server", node.bootstrap(), "--list")
                        .succeeded();
        assertThat(StockTool.lines(topics)).containsExactly("configs", "offsets", "status");
    }

    @Test
    void trogdorAgentRunsConnectionStressWorkload() throws IOException {
        String config = write(TROGDOR.formatted(Ports.free()));
        String task = CONNECTION_STRESS.formatted(node.bootstrap());

        try (Child agent =
                start("trogdor.sh", "agent", "-c", config, "-n", "node0", "--exec", task)) {
            // The agent does not always exit after its task: Trogdor and Jetty both stop its HTTP
            // server in a shutdown hook.
            agent.awaitOutput("the status of the task", TASK_STATUS.asPredicate(), TIMEOUT);
            assertThat(agent.out())
                    .contains("Task succeeded")
                    .containsPattern("\"totalConnections\" *: *[1-9]")
                    .containsPattern("\"totalFailedConnections\" *: *0");
        }
    }

    /// Writes a configuration file and returns its path.
    private String write(String content) throws IOException {
        return Files.writeString(node.directory().resolve("script.conf"), content).toString();
    }

    private Child start(String script, String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.addFirst(Home.checkout().resolve("bin").resolve(script).toString());
        var environment =
                Map.of(
                        "LOG_DIR",
                        node.directory().resolve("script-logs").toString(),
                        "KAFKA_JVM_PERFORMANCE_OPTS",
                        "-XX:+UseSerialGC -XX:TieredStopAtLevel=1");
        return Child.start(node.directory(), script, environment, command);
    }
}
