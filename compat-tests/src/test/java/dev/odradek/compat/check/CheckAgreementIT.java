package dev.odradek.compat.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Page;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The check passes exactly if a real start succeeds, and both name the same cause.
/// `-Dscenario=<regular expression>` selects scenarios by name.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CheckAgreementIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Set<String> SHORT_RUN =
            Set.of("unknown JVM flag", "policy that rejects its settings", "corrupt quorum state");

    private final Node node = Node.create("check-agreement", Map.of());
    private final Path template = node.directory().resolve("template");

    @BeforeAll
    void createDataDirectory() throws IOException {
        try (node) {
            node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK).stop();
        }
        Setup.copy(node.dataDirectory(), template);
    }

    static Stream<Scenario> shortRun() {
        return Scenario.all().stream().filter(each -> SHORT_RUN.contains(each.name()));
    }

    static Stream<Scenario> longRun() {
        return Scenario.all().stream()
                .filter(each -> !SHORT_RUN.contains(each.name()))
                .filter(each -> each.name().matches(System.getProperty("scenario", ".*")));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("longRun")
    void agreesWithStartInEveryScenario(Scenario scenario) throws IOException {
        agreesWithStart(scenario);
    }

    @ParameterizedTest
    @MethodSource("shortRun")
    void agreesWithStart(Scenario scenario) throws IOException {
        try (var setup = new Setup(node, template)) {
            scenario.change().apply(setup);
            List<String> files = Setup.describeFiles(node.directory());

            CheckResult check = setup.check();

            assertThat(Setup.describeFiles(node.directory())).as(scenario.name()).isEqualTo(files);
            try (Child start = setup.start()) {
                String cause = scenario.cause();
                if (cause == null) {
                    assertThat(check.problems()).as(scenario.name()).isEmpty();
                    start.awaitOutput(
                            scenario.name(), out -> out.contains("Kafka Server started"), TIMEOUT);
                } else {
                    assertThat(check.status()).as(scenario.name()).isEqualTo(1);
                    assertThat(check.problems().getFirst())
                            .as(scenario.name())
                            .containsIgnoringCase(cause);
                    assertThat(start.awaitExit(TIMEOUT)).as(scenario.name()).isNotZero();
                    assertThat(start.output()).as(scenario.name()).containsIgnoringCase(cause);
                }
            }
        }
    }

    @Test
    void reportsAllProblemsAtOnceWithoutSecrets() throws IOException {
        try (var setup = new Setup(node, template)) {
            Path secrets = setup.write(setup.file("secrets"), "retention=from-the-vault");
            setup.export("KAFKA_OPTS", "-XX:+NoSuchFlag -javaagent:/missing.jar")
                    .secure("SASL_SSL")
                    .set(
                            "config.providers=file",
                            "config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider",
                            "log.retention.ms=${file:" + secrets + ":retention}",
                            "num.io.threads=0",
                            "replica.fetch.wait.max.ms=60000",
                            "metric.reporters=org.example.One,org.example.Two",
                            "create.topic.policy.class.name="
                                    + Scenario.PLUGINS
                                    + "DemandingPolicy",
                            "policy.token=top-secret",
                            "background.threads=5")
                    .occupy(node.port());
            setup.write(setup.data.resolve("__cluster_metadata-0/quorum-state"), "{");

            CheckResult check = setup.check();

            List<String> causes =
                    List.of(
                            "/missing.jar",
                            "NoSuchFlag",
                            "log.retention.ms",
                            "num.io.threads",
                            "replica.fetch.wait.max.ms",
                            "already in use",
                            "org.example.One",
                            "org.example.Two",
                            "rejects the token [hidden]",
                            "sasl.jaas.config",
                            "ssl.keystore.location",
                            "invalid quorum state");
            assertThat(check.problems()).hasSameSizeAs(causes);
            causes.forEach(
                    cause -> assertThat(check.problems()).anyMatch(each -> each.contains(cause)));
            assertThat(check.report().toString()).doesNotContain("top-secret", "from-the-vault");
            assertThat(check.report().path("noEffect").findValues("settings").toString())
                    .contains("background.threads");
        }
    }

    /// Only a daemon needs a writable `LOG_DIR`, so a check with other arguments proves too little.
    @Test
    void replacementGuideChecksTheStartThatItRuns() throws IOException {
        Page page = Page.read("operating/replacing.md");
        String start = page.blocks("Replace one node").getLast().strip();

        assertThat(page.blocks("Before you stop anything"))
                .isNotEmpty()
                .allMatch(check ->
                        check.startsWith(start.replace("kafka-server-start", "odradek-check")));
    }

    @Test
    void rejectsUnknownOptionWithItsOwnStatus() {
        Child.Ended ended =
                Child.run(
                        Home.work().resolve("check-output"),
                        Map.of(),
                        List.of(CheckResult.script("odradek-check.sh"), "a.properties", "--jsno"));

        assertThat(ended.status()).isEqualTo(2);
        assertThat(ended.out()).isEmpty();
        assertThat(ended.err()).contains("Unknown option --jsno", "USAGE");
    }
}
