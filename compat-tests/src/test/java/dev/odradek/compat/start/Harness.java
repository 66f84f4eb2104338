package dev.odradek.compat.start;

import com.github.dockerjava.api.command.InspectContainerResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/// Reproduces how the Testcontainers modules of other languages start a Kafka container: the
/// container waits for a script, which is copied in once the mapped client port is known. Source:
/// the modules as of August 2026.
enum Harness {
    GO("/usr/sbin/testcontainers_start.sh", "bash ", ".*Transitioning from RECOVERY to RUNNING.*") {
        @Override
        List<String> commands() {
            return List.of(
                    ". /etc/confluent/docker/bash-config",
                    "sed -i /KAFKA_ZOOKEEPER_CONNECT/d /etc/confluent/docker/configure",
                    formatCommand("$(kafka-storage random-uuid)"),
                    "echo >/etc/confluent/docker/ensure",
                    "/etc/confluent/docker/configure",
                    "/etc/confluent/docker/launch");
        }
    },
    PYTHON("/tc-start.sh", "sh ", ".*Kafka Server started.*") {
        @Override
        List<String> commands() {
            return List.of(
                    "sed -i /KAFKA_ZOOKEEPER_CONNECT/d /etc/confluent/docker/configure",
                    formatCommand(CLUSTER),
                    ". /etc/confluent/docker/bash-config",
                    "/etc/confluent/docker/configure",
                    "/etc/confluent/docker/launch");
        }
    },
    NODE("/tmp/testcontainers_start.sh", "", ".*Kafka Server started.*") {
        @Override
        List<String> commands() {
            return List.of("/etc/confluent/docker/run");
        }
    },
    DOTNET("/testcontainers.sh", "", ".*Transitioning from RECOVERY to RUNNING.*") {
        @Override
        List<String> commands() {
            return List.of(
                    "export KAFKA_ADVERTISED_LISTENERS=$KAFKA_ADVERTISED_LISTENERS,",
                    "exec /etc/kafka/docker/run");
        }
    };

    private static final String CLUSTER = "4L6g3nShT-eMCtK--X86sw";
    private static final int PORT = 9093;

    /// Copied after the script. The modules wait for the script itself, which a shell cannot
    /// execute while Docker is still writing it.
    private static final String COPIED = "/tmp/script-copied";

    private final String script;
    private final String shell;
    private final String ready;

    Harness(String script, String shell, String ready) {
        this.script = script;
        this.shell = shell;
        this.ready = ready;
    }

    /// Returns the script lines that follow the export of the advertised listeners.
    abstract List<String> commands();

    GenericContainer<?> container(DockerImageName image) {
        return new DeferredStartContainer(image)
                .withEnv(environment())
                .withExposedPorts(PORT)
                .withCreateContainerCmdModifier(command -> command.withEntrypoint("sh"))
                .withCommand(
                        "-c",
                        "while [ ! -f %s ]; do sleep 0.1; done; %s%s"
                                .formatted(COPIED, shell, script))
                .waitingFor(Wait.forLogMessage(ready, 1));
    }

    static String bootstrap(GenericContainer<?> container) {
        return container.getHost() + ":" + container.getMappedPort(PORT);
    }

    private Map<String, String> environment() {
        Map<String, String> variables = new TreeMap<>();
        variables.put("KAFKA_NODE_ID", "1");
        variables.put("KAFKA_BROKER_ID", "1");
        variables.put("KAFKA_PROCESS_ROLES", "broker,controller");
        variables.put("KAFKA_CONTROLLER_QUORUM_VOTERS", "1@localhost:9094");
        variables.put("KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER");
        variables.put("KAFKA_INTER_BROKER_LISTENER_NAME", "BROKER");
        variables.put(
                "KAFKA_LISTENERS", "PLAINTEXT://:9093,BROKER://:9092,CONTROLLER://0.0.0.0:9094");
        variables.put(
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP",
                "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        variables.put("KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR", "1");
        variables.put("KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS", "1");
        variables.put("KAFKA_LOG_FLUSH_INTERVAL_MESSAGES", String.valueOf(Long.MAX_VALUE));
        variables.put("KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS", "0");
        if (this != GO) {
            variables.put("CLUSTER_ID", CLUSTER);
        }
        return variables;
    }

    private static String formatCommand(String clusterId) {
        return "echo 'kafka-storage format --ignore-formatted -t "
                + clusterId
                + " -c /etc/kafka/kafka.properties' >>/etc/confluent/docker/configure";
    }

    private final class DeferredStartContainer extends GenericContainer<DeferredStartContainer> {
        DeferredStartContainer(DockerImageName image) {
            super(image);
        }

        @Override
        protected void containerIsStarting(InspectContainerResponse started) {
            List<String> lines = new ArrayList<>();
            lines.add("#!/bin/bash");
            lines.add(
                    "export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://%s,BROKER://%s:9092"
                            .formatted(
                                    bootstrap(this),
                                    Objects.requireNonNull(started.getConfig().getHostName())));
            lines.addAll(commands());
            copyFileToContainer(Transferable.of(String.join("\n", lines) + "\n", 0777), script);
            copyFileToContainer(Transferable.of(""), COPIED);
        }
    }
}
