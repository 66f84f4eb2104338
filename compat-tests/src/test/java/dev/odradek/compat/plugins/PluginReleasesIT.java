package dev.odradek.compat.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.RoundTrip;
import dev.odradek.compat.harness.StockTool;
import dev.odradek.compat.harness.Transcript;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Runs plug-ins that were compiled against the previous Kafka release, together with one for the
/// reference release. Their sources are in `plugin-sources/`.
class PluginReleasesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Path CLASSES = Home.work().resolve("plugin-releases-classes");

    @BeforeAll
    static void compilePlugins() throws IOException {
        Folders.deleteTree(CLASSES);
        compile("Previous.java", ToolJars.previousClients());
        compile("Current.java", ToolJars.currentClients());
    }

    private static void compile(String source, Path clients) {
        String file = Transcript.folder("plugin-sources").resolve(source).toString();
        String[] arguments = {"-cp", clients.toString(), "-d", CLASSES.toString(), file};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    }

    @Test
    void pluginsOfBothReleasesWorkInNodeAndTools() {
        var settings =
                Map.of(
                        "authorizer.class.name", "Previous$NetworkAuthorizer",
                        "metric.reporters", "Previous$Reporter",
                        "config.providers", "version",
                        "config.providers.version.class", "Previous$Version",
                        "broker.rack", "${version:kafka}",
                        "client.quota.callback.class", "Current");
        try (Node node = Node.create("plugin-releases", settings)) {
            node.environment("CLASSPATH", CLASSES.toString());
            node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);

            RoundTrip.check(node.bootstrap(), "t", List.of("a b"));
            assertThat(
                            runClass(
                                    node,
                                    "org.apache.kafka.tools.consumer.ConsoleConsumer"
                                            + " --topic t --partition 0 --offset 0 --max-messages 1"
                                            + " --formatter Previous$Formatter"
                                            + " --command-property metric.reporters=Previous$Reporter"))
                    .containsExactlyInAnyOrder("Reporter started", "a%20b");
            assertThat(runClass(node, "kafka.admin.ConfigCommand --describe --all --broker 1"))
                    .anyMatch(line -> line.contains("broker.rack=" + AppInfoParser.getVersion()));

            node.stop();
            assertThat(node.process().out())
                    .contains("Reporter started", "Callback%20started")
                    .doesNotContain(" ERROR ");
        }
    }

    @Test
    void pluginThatCannotLinkPreventsStartupWithAdvice() {
        var settings = Map.of("create.topic.policy.class.name", "Previous$Unlinkable");
        try (Node node = Node.create("plugin-unlinkable", settings)) {
            node.environment("CLASSPATH", CLASSES.toString());
            Child process = node.format(Node.Kind.ODRADEK).launch(Node.Kind.ODRADEK);

            assertThat(process.awaitExit(TIMEOUT)).isEqualTo(1);
            assertThat(process.output())
                    .contains("Previous$Unlinkable", "org.apache.kafka.clients.Metadata.<init>")
                    .contains("use a build for Kafka " + AppInfoParser.getVersion());
        }
    }

    /// Runs `kafka-run-class.sh` against the node, and returns its standard output.
    private static List<String> runClass(Node node, String arguments) {
        List<String> command =
                StockTool.words(arguments + " --bootstrap-server " + node.bootstrap());
        command.addFirst(Home.checkout().resolve("bin/kafka-run-class.sh").toString());
        Child.Ended ended =
                Child.run(node.directory(), Map.of("CLASSPATH", CLASSES.toString()), command);
        assertThat(ended.status()).as(ended.err()).isZero();
        return ended.out().lines().toList();
    }
}
