package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Machine;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.StockTool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `kafka-server-start.sh -daemon` reports a failed start and preserves a running node's output.
class DaemonIT {
    private static final String STARTED = "Kafka Server started";

    private final Node node = Node.create("daemon", Map.of());
    private final Path logs = node.directory().resolve("logs");
    private final Path out = logs.resolve("kafkaServer.out");
    private final Machine machine =
            Machine.start(node.directory(), Map.of("LOG_DIR", logs.toString()));

    @AfterEach
    void stop() {
        machine.close();
        node.close();
    }

    @Test
    void secondStartFailsAndPreservesOutputOfRunningNode() throws IOException {
        startAndAwait(node.format(Node.Kind.ODRADEK));
        String before = Files.readString(out);

        StockTool.Result second = machine.type(daemon(node));

        assertThat(second.status()).isEqualTo(1);
        assertThat(second.output()).contains("ERROR");
        assertThat(out).content().startsWith(before).doesNotContain("ERROR");
        assertThat(outputFiles()).containsExactly(out);
    }

    @Test
    void earlyFailureIsPrintedAndKeptInOutputFile() {
        StockTool.Result start = machine.type(daemon(node) + " --override num.partitions=many");

        assertThat(start.status()).isEqualTo(1);
        assertThat(start.output()).contains("Invalid value many for configuration num.partitions");
        assertThat(out).content().contains("num.partitions");
    }

    @Tag("long")
    @Test
    void twoNodesThatShareLogDirKeepSeparateOutput() throws IOException {
        try (Node other = Node.create("daemon-other", Map.of())) {
            startAndAwait(node.format(Node.Kind.ODRADEK));
            startAndAwait(other.format(Node.Kind.ODRADEK));

            assertThat(outputFiles()).hasSize(2).startsWith(out);
            assertThat(out).content().contains(other.bootstrap()).doesNotContain(node.bootstrap());
            assertThat(outputFiles().getLast()).content().contains(STARTED, node.bootstrap());
        }
    }

    private void startAndAwait(Node started) {
        machine.succeeds(daemon(started));
        machine.succeeds("until grep -q 'Ready on' '%s'; do sleep 0.1; done".formatted(out));
    }

    private static String daemon(Node node) {
        return "'%s' -daemon '%s'"
                .formatted(
                        Home.checkout().resolve("bin/kafka-server-start.sh"),
                        node.propertiesFile());
    }

    /// Returns the output files, including any temporary file of the script.
    private List<Path> outputFiles() throws IOException {
        try (Stream<Path> files = Files.list(logs)) {
            return files.filter(file -> file.getFileName().toString().contains("kafkaServer"))
                    .sorted()
                    .toList();
        }
    }
}
