package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.StockTool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `bin/` runs Apache Kafka's own tools, under the names of Kafka's scripts.
class ToolScriptsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String ADDRESS = "--bootstrap-server 127.0.0.1:9092";

    /// The only tool in [StockTool] that Odradek implements itself.
    private static final String STORAGE = "storage";

    @Test
    @Tag("long")
    void documentedCommandsWork() throws IOException {
        try (Node node = Node.create("tool-scripts", Map.of())) {
            node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);
            List<String> readme = commands(node, "README.md");
            assertThat(readme.stream().map(command -> run(node, command)))
                    .containsExactly("Created topic first.\n", "", "hello\n");
            for (String command : commands(node, "docs/reference/environment.md")) {
                assertThat(run(node, command)).startsWith("Completed updating");
            }
        }
    }

    @Test
    void consoleProducerReportsTheRejectionOfItsLastRecord() {
        try (Node node = Node.create("tool-rejection", Map.of("log.cleanup.policy", "compact"))) {
            node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);
            String script = "echo keyless | \"$0\" --bootstrap-server \"$1\" --topic first";
            String tool = Home.checkout() + "/bin/kafka-console-producer.sh";

            Child.Ended ended =
                    Child.run(
                            node.directory(),
                            Map.of(),
                            List.of("bash", "-c", script, tool, node.bootstrap()));

            assertThat(ended.err()).contains("a record for a compacted topic must have a key");
        }
    }

    @Test
    void eachToolHasAScript() throws IOException {
        try (Stream<Path> scripts = Files.list(Home.checkout().resolve("bin"))) {
            assertThat(scripts.filter(ToolScriptsIT::callsATool).map(ToolScriptsIT::tool))
                    .containsExactlyInAnyOrderElementsOf(kafkaTools());
        }
    }

    /// After `git pull`, the scripts may name classes that the downloaded jars do not have.
    @ParameterizedTest
    @CsvSource({"2.0.0, 0", "1.0.0, 1"})
    void toolsOfAnotherKafkaReleaseCountAsNotDownloaded(
            String downloaded, int status, @TempDir Path home) {
        String script =
                """
                mkdir -p tools/target/lib
                echo '<kafka.version>2.0.0</kafka.version>' >pom.xml
                touch tools/target/libraries.txt tools/target/lib/kafka-clients-%s.jar
                . "$BIN/odradek-common.sh" && . "$BIN/odradek-build.sh" && odradek_has_tools .
                """
                        .formatted(downloaded);
        var environment = Map.of("BIN", Home.checkout().resolve("bin").toString());

        assertThat(Child.run(home, environment, List.of("bash", "-c", script)).status())
                .isEqualTo(status);
    }

    @Tag("long")
    @Test
    void helpOutputMatchesKafkaTool() {
        kafkaTools().parallelStream()
                .forEach(name -> assertThat(help(name)).as(name).isEqualTo(helpOfKafka(name)));
    }

    @Tag("long")
    @Test
    void connectWorkerCopiesFileThroughTopic() throws IOException {
        Path config = Home.checkout().resolve("config");
        try (Node node = Node.create("connect", Map.of())) {
            node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);
            Path directory = node.directory();
            Files.writeString(directory.resolve("test.txt"), "one\ntwo\n");
            String worker =
                    Files.readString(config.resolve("connect-standalone.properties"))
                            .replace("localhost:9092", node.bootstrap())
                            .replace(
                                    "/tmp/connect.offsets", directory.resolve("offsets").toString())
                            .replace("#plugin.path=", "plugin.path=" + Home.checkout() + "/");
            Files.writeString(
                    directory.resolve("worker.properties"),
                    worker + "listeners=HTTP://127.0.0.1:" + Ports.free() + "\n");

            List<String> command =
                    List.of(
                            Home.checkout().resolve("bin/connect-standalone.sh").toString(),
                            "worker.properties",
                            config.resolve("connect-file-source.properties").toString(),
                            config.resolve("connect-file-sink.properties").toString());
            Map<String, String> logs = Map.of("LOG_DIR", directory.resolve("logs").toString());
            try (Child connect = Child.start(directory, "connect", logs, command)) {
                Path sink = directory.resolve("test.sink.txt");
                connect.awaitOutput("the copy", _ -> has(sink, "one\ntwo\n"), TIMEOUT);
            }
            assertThat(directory.resolve("logs/connect.log")).isNotEmptyFile();
        }
    }

    private static List<String> kafkaTools() {
        return StockTool.names().stream().filter(name -> !name.equals(STORAGE)).sorted().toList();
    }

    private static boolean has(Path file, String content) {
        try {
            return Files.exists(file) && Files.readString(file).equals(content);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /// Returns the commands in a documentation page that connect to a broker, with this node's
    /// address.
    private static List<String> commands(Node node, String page) throws IOException {
        return Files.readString(Home.checkout().resolve(page))
                .replace("\\\n", "")
                .lines()
                .filter(line -> line.matches("(bin/|echo ).*") && line.contains(ADDRESS))
                .map(line -> line.replace("127.0.0.1:9092", node.bootstrap()))
                .toList();
    }

    private static String run(Node node, String command) {
        try (Child child = start(node, "command", command)) {
            int status = child.awaitExit(TIMEOUT);
            assertThat(status).as(() -> command + "\n" + child.err()).isZero();
            return child.out();
        }
    }

    /// Runs a shell command in the checkout, as a user would.
    private static Child start(Node node, String name, String command) {
        return Child.start(
                node.directory(),
                name,
                Map.of("CHECKOUT", Home.checkout().toString()),
                List.of("bash", "-c", "cd \"$CHECKOUT\" && " + command));
    }

    private static StockTool.Result help(String name) {
        Path script = Home.checkout().resolve("bin/kafka-" + name + ".sh");
        Path directory = Home.work().resolve("help");
        List<String> command = List.of(script.toString(), "--help");
        try (Child child = Child.start(directory, name, Map.of(), command)) {
            int status = child.awaitExit(TIMEOUT);
            return result(status, child.output());
        }
    }

    private static StockTool.Result helpOfKafka(String name) {
        Path directory = Home.work().resolve("help-of-kafka");
        StockTool.Result result = StockTool.runProcess(directory, name, List.of("--help"));
        return result(result.status(), result.output());
    }

    /// Normalizes help output. Sorts the lines, because some tools print a set. Removes the random
    /// suffix of the default group name and its column padding, and the warnings that only appear
    /// with the script's logging configuration.
    private static StockTool.Result result(int status, String output) {
        return new StockTool.Result(
                status,
                output.lines()
                        .filter(line -> !line.matches("\\[.*] WARN .*"))
                        .map(line -> line.replaceAll("consumer-[0-9]+", "consumer").stripTrailing())
                        .sorted()
                        .collect(Collectors.joining("\n")));
    }

    private static boolean callsATool(Path script) {
        try {
            return script.getFileName().toString().startsWith("kafka-")
                    && Files.readString(script).matches("(?s).*/kafka-run-class.sh\" org\\..*");
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private static String tool(Path script) {
        return script.getFileName().toString().replaceAll("kafka-|\\.sh", "");
    }
}
