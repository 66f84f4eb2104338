package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Requirement;
import dev.odradek.compat.harness.RoundTrip;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;

/// Starts the container image in the ways that test harnesses and users start the images of Apache
/// Kafka and Confluent.
@Tag("long")
class ImageIT {
    private static final Duration START = Duration.ofSeconds(60);
    private static final int STOP_S = 30;
    private static final String READY = ".*Kafka Server started.*";

    @Test
    void startsWithTheCommandsOfTheManual() throws IOException {
        String heading = "Build and start the image";
        Page page = Page.read("operating/container.md");
        assertThat(page.headings()).containsExactly(heading);
        Requirement.program("docker", "docker.io");
        assertThat(String.join("", page.blocks(heading)))
                .contains(Image.as("apache/kafka").asCanonicalNameString());
        int port = Ports.free();
        String name = "odradek-page-" + port;
        String script =
                ("cd \"$1\"\n" + String.join("", page.blocks(heading)))
                        .replaceAll("odradek-1(?=\\s)", name)
                        .replace("127.0.0.1:9092:", "127.0.0.1:" + port + ":");
        Path directory = Home.work().resolve("container-page");
        var command = List.of("bash", "-ec", script, "bash", Home.checkout().toString());
        try {
            Child.Ended ended = Child.run(directory, Map.of(), command);

            assertThat(ended.status()).as(ended.err()).isZero();
            assertThat(ended.out()).contains("Created topic first.");
        } finally {
            Child.run(directory, Map.of(), List.of("docker", "rm", "-fv", name));
        }
    }

    @Test
    void startsWithTheKafkaModuleOfTestcontainers() {
        try (var kafka = new KafkaContainer(Image.as("apache/kafka"))) {
            kafka.start();

            RoundTrip.check(kafka.getBootstrapServers(), "first", List.of("one"));
            assertThat(kafka.getLogs()).doesNotContain("ERROR");
            assertWarnsOnlyOfMissingVolume(kafka);
        }
    }

    @Test
    void startsWithTheConfluentModuleOfTestcontainers() {
        try (var kafka = new ConfluentKafkaContainer(Image.as("confluentinc/cp-kafka"))) {
            kafka.start();

            RoundTrip.check(kafka.getBootstrapServers(), "first", List.of("one"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void startsWithTestcontainersForOtherLanguages(Harness harness) {
        try (GenericContainer<?> kafka = harness.container(Image.as("confluentinc/cp-kafka"))) {
            kafka.start();

            RoundTrip.check(Harness.bootstrap(kafka), "first", List.of("one"));
        }
    }

    /// Runs as on restricted platforms: an arbitrary user, and only the volumes are writable.
    /// Setting logger levels makes the node load Log4j.
    @Test
    void runsAsAnyUserWithAReadOnlyRoot() throws Exception {
        try (GenericContainer<?> kafka =
                container(
                                Map.of(
                                        "KAFKA_LOG_DIRS", "/var/lib/kafka/data",
                                        "KAFKA_LOG4J_LOGGERS", "state.change.logger=WARN"))
                        .withCreateContainerCmdModifier(command -> {
                            command.withUser("4711");
                            Objects.requireNonNull(command.getHostConfig())
                                    .withReadonlyRootfs(true);
                        })
                        .waitingFor(Wait.forLogMessage(READY, 1))) {
            kafka.start();
            var created =
                    kafka.execInContainer(
                            "kafka-topics",
                            "--bootstrap-server=localhost:9092",
                            "--create",
                            "--topic=first");
            assertThat(created.getStdout()).isEqualTo("Created topic first.\n");
            String commands =
                    "export TMPDIR=/var/lib/kafka/data\n"
                            + EveryCommand.script("localhost:9092", 19093);
            EveryCommand.assertAllRan(kafka.execInContainer("bash", "-c", commands).getStdout());

            DockerClient engine = kafka.getDockerClient();
            engine.stopContainerCmd(kafka.getContainerId()).withTimeout(STOP_S).exec();
            assertWarnsOnlyOfMissingVolume(kafka);
            assertThat(kafka.getLogs())
                    .doesNotContain("ERROR", "leader changed to broker 1")
                    .endsWith("INFO Stopped (dev.odradek.broker.Main)\n");
        }
    }

    @Test
    void startupErrorsAreOneLine() throws Exception {
        try (GenericContainer<?> kafka = container(Map.of()).withCommand("sleep", "infinity")) {
            kafka.start();

            assertThat(startupError(kafka, "KAFKA_LOG_RETENTION_HOURS=x"))
                    .contains("Invalid value x for configuration log.retention.hours: must be a");
            assertThat(startupError(kafka, "KAFKA_LOG_DIRS=/root/data"))
                    .contains("Cannot format /root/data: permission denied; grant write access");
            assertThat(startupError(kafka, "KAFKA_SSL_KEYSTORE_FILENAME=k.p12"))
                    .startsWith("KAFKA_SSL_KEYSTORE_FILENAME refers to /etc/kafka/secrets/k.p12, ");

            kafka.getDockerClient()
                    .updateContainerCmd(kafka.getContainerId())
                    .withMemory(64L << 20)
                    .withMemorySwap(64L << 20)
                    .exec();
            assertThat(startupError(kafka, "KAFKA_NODE_ID=1"))
                    .startsWith(
                            "The container's memory limit is 64 MiB, but a node requires at"
                                    + " least 160 MiB: ");
        }
    }

    static void assertWarnsOnlyOfMissingVolume(GenericContainer<?> kafka) {
        assertThat(kafka.getLogs().lines())
                .filteredOn(line -> line.contains("WARN"))
                .singleElement()
                .asString()
                .contains("is not on a volume");
    }

    /// Returns the output of a startup that fails because of `variable`.
    private static String startupError(GenericContainer<?> container, String variable)
            throws IOException, InterruptedException {
        ExecResult ended = container.execInContainer("/etc/kafka/docker/run", variable);
        String output = ended.getStdout() + ended.getStderr();
        assertThat(output.lines()).as(output).hasSize(1);
        assertThat(ended.getExitCode()).isEqualTo(1);
        return output;
    }

    /// Returns a single-node cluster that is configured by environment variables.
    private static GenericContainer<?> container(Map<String, String> variables) {
        return new GenericContainer<>(Image.as("apache/kafka"))
                .withEnv("KAFKA_NODE_ID", "1")
                .withEnv("KAFKA_PROCESS_ROLES", "broker,controller")
                .withEnv("KAFKA_CONTROLLER_QUORUM_VOTERS", "1@localhost:9093")
                .withEnv("KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER")
                .withEnv("KAFKA_LISTENERS", "PLAINTEXT://:9092,CONTROLLER://:9093")
                .withEnv("KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://localhost:9092")
                .withEnv(variables)
                .withStartupTimeout(START);
    }
}
