package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.AccessMode;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.RoundTrip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.containers.wait.strategy.WaitAllStrategy;

/// A node in a container, as Testcontainers starts one: on the host's network, with this checkout
/// and its JDK mounted read-only.
@Tag("long")
class ContainerIT {
    private static final Duration START = Duration.ofSeconds(90);
    private static final int STOP_S = 60;

    @Test
    void logsTheLinesThatTestcontainersAwaitsAndStopsCleanly() throws IOException {
        try (Node node = Node.create("container", Map.of()).format(Node.Kind.ODRADEK);
                GenericContainer<?> container = container(node)) {
            container.start();
            RoundTrip.check(node.bootstrap(), "first", List.of("one"));

            DockerClient engine = container.getDockerClient();
            String id = container.getContainerId();
            engine.stopContainerCmd(id).withTimeout(STOP_S).exec();
            var state = engine.inspectContainerCmd(id).exec().getState();

            assertThat(container.getLogs())
                    .contains("Kafka Server started")
                    .endsWith("INFO Stopped (dev.odradek.broker.Main)\n");
            assertThat(state.getExitCodeLong()).isEqualTo(143);
        }
    }

    private static GenericContainer<?> container(Node node) throws IOException {
        Path home = Home.checkout();
        Path own = node.directory();
        String user =
                Files.getAttribute(own, "unix:uid") + ":" + Files.getAttribute(own, "unix:gid");
        return Debian.container(
                        Debian.bind(own, own.toString(), AccessMode.rw),
                        Debian.bind(home, home.toString(), AccessMode.ro))
                .withNetworkMode("host")
                .withEnv("LOG_DIR", own.resolve("logs").toString())
                .withCreateContainerCmdModifier(command -> command.withUser(user))
                .withCommand(
                        home.resolve("bin/kafka-server-start.sh").toString(),
                        node.propertiesFile().toString())
                .waitingFor(
                        new WaitAllStrategy()
                                .withStartupTimeout(START)
                                .withStrategy(
                                        Wait.forLogMessage(
                                                ".*Transitioning from RECOVERY to RUNNING.*", 1))
                                .withStrategy(Wait.forLogMessage(".*Kafka Server started.*", 1)));
    }
}
