package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Browser;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Machine;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Registry;
import dev.odradek.compat.harness.RoundTrip;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the files in `package/compose` on a Docker engine, with a stock client and a browser
/// outside the containers.
@Tag("long")
class ComposeIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String READY = "Odradek is ready";

    @Test
    void oneNodeServesTheHostAndKeepsItsData() {
        Browser.require();
        try (var project = new ComposeProject("compose.yaml")) {
            String bootstrap = project.address("ODRADEK_PORT");
            String console = "http://" + project.address("ODRADEK_CONSOLE_PORT");
            try (Child up = project.up()) {
                up.awaitOutput(READY, out -> out.contains(READY), TIMEOUT);
                assertThat(up.out())
                        .contains("Console: " + console + "/ Bootstrap server: " + bootstrap);
                assertPublishesOnlyOnLoopback(project, 3);
                assertServesSchemas(project, "ODRADEK_REGISTRY_PORT", "ODRADEK_REGISTRY_PORT");

                RoundTrip.check(bootstrap, "first", List.of("one"));
                Browser.run("compose", console);
                assertThat(listTopicsInNewContainer(project, "kafka")).contains("from-browser");

                project.succeeds("down");
                up.awaitExit(TIMEOUT);
                assertThat(up.out()).contains("INFO Stopped").doesNotContain("ERROR");
            }

            project.succeeds("up", "--wait");
            RoundTrip.check(bootstrap, "first", List.of("one", "two"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"apache", "confluent", "bitnami"})
    void fileForAnotherImageBecomesHealthyAndKeepsItsData(String vendor) {
        Path file =
                Home.checkout()
                        .resolve("compat-tests/src/test/resources/compose/" + vendor + ".yaml");
        try (var project = new ComposeProject(file.toString())) {
            String bootstrap = project.address("ODRADEK_PORT");
            project.succeeds("up", "--wait");
            RoundTrip.check(bootstrap, "first", List.of("one"));

            project.succeeds("down");
            project.succeeds("up", "--wait");

            RoundTrip.check(bootstrap, "first", List.of("one", "two"));
            assertThat(project.succeeds("logs"))
                    .contains("Data is stored in")
                    .doesNotContain("WARN");
        }
    }

    @Test
    void threeNodesSurviveAFailureAndKeepTheirData() throws IOException {
        Browser.require();
        try (var project = new ComposeProject("cluster.yaml")) {
            project.variables().put("PROMETHEUS_IMAGE", PrometheusImage.build());
            project.succeeds("up", "--wait");
            String bootstrap =
                    String.join(
                            ",",
                            project.address("ODRADEK_PORT"),
                            project.address("ODRADEK_PORT_2"),
                            project.address("ODRADEK_PORT_3"));
            Await.until(
                    "the closing message",
                    () -> project.succeeds("logs", "ready"),
                    log -> log.contains("Bootstrap servers: " + bootstrap));
            assertPublishesOnlyOnLoopback(project, 10);
            assertServesSchemas(project, "ODRADEK_REGISTRY_PORT", "ODRADEK_REGISTRY_PORT_3");

            RoundTrip.check(bootstrap, "first", List.of("one"));
            Browser.run("compose", "http://" + project.address("ODRADEK_CONSOLE_PORT_2"));
            assertThat(listTopicsInNewContainer(project, "kafka-3")).contains("from-browser");
            awaitScrapedNodes(project, 3);
            assertThat(prometheus(project, "rules").findValuesAsText("type")).contains("alerting");

            project.succeeds("kill", "kafka-1");
            RoundTrip.check(bootstrap, "first", List.of("one", "two"));
            awaitScrapedNodes(project, 2);
            Await.until(
                    "an alert for the killed node",
                    () -> prometheus(project, "alerts").findValuesAsText("instance"),
                    instances -> instances.contains("kafka-1:9404"));
            project.succeeds("up", "--wait");

            project.succeeds("stop");
            for (String node : List.of("kafka-1", "kafka-2", "kafka-3")) {
                assertThat(project.succeeds("logs", "--tail=1", node)).contains("INFO Stopped");
            }
            project.succeeds("down");
            project.succeeds("up", "--wait");
            RoundTrip.check(bootstrap, "first", List.of("one", "two", "three"));
        }
    }

    @Test
    void commandsOfTheManualWork() throws IOException {
        Page page =
                Page.read("operating/compose.md")
                        .expecting("kafka:19092 --create", "prints \"Created topic first.\"");
        Set<String> headings = page.headings();
        assertThat(headings).containsExactly("Start one node", "Start three nodes and Prometheus");
        try (var project = new ComposeProject("cluster.yaml")) {
            project.variables().put("PROMETHEUS_IMAGE", PrometheusImage.build());
            try (Machine machine = Machine.start(project.directory(), project.variables())) {
                machine.succeeds("cd '" + Home.checkout() + "'");
                for (String heading : headings) {
                    page.blocks(heading).forEach(block -> Page.follow(block, machine));
                }
            }
        }
    }

    @Test
    void portInUseIsReportedAndCanBeChanged() throws IOException {
        try (var project = new ComposeProject("compose.yaml");
                var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String free = Integer.toString(project.port("ODRADEK_PORT"));
            project.variables().put("ODRADEK_PORT", Integer.toString(other.getLocalPort()));

            Child.Ended failed = project.run("up", "--wait");
            assertThat(failed.status()).isNotZero();
            assertThat(failed.err())
                    .contains(project.address("ODRADEK_PORT"), "address already in use");

            project.variables().put("ODRADEK_PORT", free);
            project.succeeds("up", "--wait");
            RoundTrip.check(project.address("ODRADEK_PORT"), "first", List.of("one"));
        }
    }

    @Test
    void missingImageIsReportedWithoutAPull() {
        try (var project = new ComposeProject("compose.yaml")) {
            project.variables().put("ODRADEK_IMAGE", "odradek:missing");

            Child.Ended failed = project.run("up", "--wait");

            assertThat(failed.status()).isNotZero();
            assertThat(failed.err())
                    .contains("No such image: odradek:missing")
                    .doesNotContain("Pulling");
        }
    }

    private static void assertServesSchemas(ComposeProject project, String writer, String reader) {
        int id =
                Registry.at("http://" + project.address(writer))
                        .register("s", Registry.schema("A"))
                        .id();

        assertThat(
                        Registry.at("http://" + project.address(reader))
                                .get("/subjects/s/versions/1")
                                .id())
                .isEqualTo(id);
    }

    private static void assertPublishesOnlyOnLoopback(ComposeProject project, int ports) {
        assertThat(project.succeeds("ps", "--format={{.Ports}}").split("[,\\s]+"))
                .filteredOn(mapping -> mapping.contains("->"))
                .hasSize(ports)
                .allMatch(mapping -> mapping.startsWith("127.0.0.1:"));
    }

    /// Runs Kafka's tool in another container of the project's network.
    private static String listTopicsInNewContainer(ComposeProject project, String node) {
        String server = "--bootstrap-server=" + node + ":19092";
        return project.succeeds("run", "--rm", "-T", node, "kafka-topics", server, "--list");
    }

    private static void awaitScrapedNodes(ComposeProject project, int nodes) {
        Await.until(
                nodes + " scraped nodes",
                () -> prometheus(project, "query?query=sum(up)").at("/result/0/value/1").asInt(),
                scraped -> scraped == nodes);
    }

    /// Returns the `data` of a response from Prometheus's API.
    private static JsonNode prometheus(ComposeProject project, String path) {
        var url = URI.create("http://" + project.address("PROMETHEUS_PORT") + "/api/v1/" + path);
        try (InputStream body = url.toURL().openStream()) {
            return new ObjectMapper().readTree(body).path("data");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
