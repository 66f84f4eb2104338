package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A failed start exits with status 1 and prints one line that names the setting or file, the
/// values and the remedy.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StartErrorsIT {
    private final Node node = Node.create("start-errors", Map.of());
    private final Node other = Node.create("start-errors-other", Map.of());

    @BeforeAll
    void formatTwoNodes() {
        node.format(Node.Kind.ODRADEK);
        other.format(Node.Kind.ODRADEK);
    }

    /// The script must check first, because an error after it has exited would be lost.
    @Test
    void daemonDoesNotStartIfLogDirIsNotWritable() throws IOException {
        Path file = Files.writeString(node.directory().resolve("a file"), "");
        Path logs = file.resolve("logs");

        Child.Ended ended =
                Child.run(
                        node.directory(),
                        Map.of("LOG_DIR", logs.toString()),
                        List.of(startScript(), "-daemon", node.propertiesFile().toString()));

        assertThat(ended.lines())
                .containsExactly(
                        "Cannot write logs to "
                                + logs
                                + ": set LOG_DIR to a directory that kafkaServer can write to");
        assertThat(ended.status()).isEqualTo(1);
    }

    @AfterAll
    void stop() {
        node.close();
        other.close();
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    num.io.threads=many       | 32-bit integer, at least 1
                    num.io.threads=0          | 32-bit integer, at least 1
                    log.retention.ms=1 week   | 64-bit integer
                    log.cleanup.policy=shrink | compact, delete
                    compression.type=brotli   | zstd, lz4, snappy, gzip
                    process.roles=broker,cook | broker, controller
                    listeners=PLAINTEXT       | NAME://host:port
                    unclean.leader.election.enable=maybe | true or false
                    create.topic.policy.class.name=org.example.Policy | not found; add its jar
                    authorizer.class.name=org.example.Authorizer      | not found; add its jar
                    principal.builder.class=org.example.Builder       | in a jar on CLASSPATH
                    client.quota.callback.class=org.example.Quotas    | not found; add its jar
                    """)
    void reportsSettingValueAndAllowedValues(String setting, String allowed) {
        String[] nameAndValue = setting.split("=", 2);
        assertThat(startupError("--override", setting))
                .contains(
                        "Invalid value "
                                + nameAndValue[1]
                                + " for configuration "
                                + nameAndValue[0])
                .contains(allowed);
    }

    @Tag("long")
    @Test
    void namesTheMissingSettingsOfTieredStorage() {
        assertThat(startupError("--override", "remote.log.storage.system.enable=true"))
                .contains("rsm.config.storage.s3.bucket.name");
    }

    @Tag("long")
    @Test
    void rejectsSaslListenerWithoutJaasConfig() {
        assertThat(
                        startupError(
                                "--override",
                                "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:"
                                        + "SASL_PLAINTEXT",
                                "--override",
                                "sasl.enabled.mechanisms=PLAIN"))
                .contains("Missing configuration listener.name.plaintext.plain.sasl.jaas.config")
                .contains("java.security.auth.login.config (not set)", "KafkaServer");
    }

    @Test
    void reportsMissingKeyStoreOfTlsListener() {
        String[] overrides = {
            "--override",
            "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:SSL",
            "--override",
            "ssl.keystore.location=/not/there.jks",
            "--override",
            "ssl.keystore.password=hush"
        };

        assertThat(startupError(overrides))
                .contains("ssl.keystore.location=/not/there.jks")
                .contains("listener PLAINTEXT", "the file does not exist")
                .doesNotContain("hush");
    }

    @Tag("long")
    @Test
    void reportsMissingSslEngineFactoryClass() {
        assertThat(
                        startupError(
                                "--override",
                                "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:SSL",
                                "--override",
                                "ssl.engine.factory.class=org.example.Engines"))
                .contains("ssl.engine.factory.class", "org.example.Engines", "CLASSPATH");
    }

    @Test
    void reportsNodeIdMismatch() {
        assertThat(startupError("--override", "node.id=7"))
                .contains(node.dataDirectory().resolve("meta.properties").toString())
                .contains("node.id=1", "node.id=7", "use another directory");
    }

    @Tag("long")
    @Test
    void reportsClusterIdMismatch() throws IOException {
        Path meta = other.dataDirectory().resolve("meta.properties");
        String text = Files.readString(meta);
        Files.writeString(meta, text.replaceFirst("cluster.id=.*", "cluster.id=another"));

        assertThat(
                        startupError(
                                "--override",
                                "log.dirs=" + other.dataDirectory() + "," + node.dataDirectory(),
                                "--override",
                                "metadata.log.dir=" + node.dataDirectory()))
                .contains(meta + " has cluster.id=another, expected MkU3OEVBNTcwNTJENDM2Qg")
                .contains("mount the correct directory, or remove this one from log.dirs");

        Files.writeString(meta, text);
    }

    @Test
    void reportsListenerAndPortInUse() {
        other.start(Node.Kind.ODRADEK);
        int port = other.port();

        assertThat(
                        startupError(
                                "--override",
                                "listeners=PLAINTEXT://127.0.0.1:"
                                        + port
                                        + ",CONTROLLER://127.0.0.1:"
                                        + Ports.free()))
                .contains("listener PLAINTEXT failed to bind to 127.0.0.1:" + port)
                .contains("the port is already in use", "change `listeners`");

        other.stop();
    }

    @Tag("long")
    @Test
    void reportsLockedDirectory() {
        node.start(Node.Kind.ODRADEK);

        assertThat(
                        startupError(
                                "--override",
                                "listeners=PLAINTEXT://127.0.0.1:"
                                        + Ports.free()
                                        + ",CONTROLLER://127.0.0.1:"
                                        + Ports.free()))
                .contains(node.dataDirectory() + ": is locked by another process")
                .contains("stop the other broker, or change log.dirs");

        node.stop();
    }

    @Tag("long")
    @Test
    void reportsLogDirectoryThatIsAFile() {
        assertThat(startupError("--override", "log.dirs=" + node.propertiesFile()))
                .contains(node.propertiesFile() + " cannot be used: it is not a directory")
                .contains("correct log.dirs");
    }

    @Tag("long")
    @Test
    void reportsUnreadableDirectoryAsPermissionError() throws IOException {
        Path unreadable = Home.work().resolve("start-errors-barred");
        Folders.deleteTree(unreadable);
        Files.createDirectories(unreadable.resolve("data"));
        List<String> start = start("--override", "log.dirs=" + unreadable.resolve("data"));
        // Root can read everything, so drop privileges.
        if (isRoot()) {
            if (!Files.isExecutable(Path.of("/usr/bin/setpriv"))) {
                Requirement.missing("setpriv", "apt-get install util-linux");
            }
            start.addAll(
                    0,
                    List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--"));
        }
        Files.setPosixFilePermissions(unreadable.resolve("data"), java.util.Set.of());

        Child.Ended ended = Child.run(node.directory(), Map.of(), start);

        assertThat(singleErrorLine(ended))
                .contains(unreadable.resolve("data") + " cannot be used: permission denied")
                .contains("grant read and write access to the user that runs this node");
    }

    @Test
    void reportsMissingPropertiesFile() {
        Child.Ended ended =
                Child.run(node.directory(), Map.of(), List.of(startScript(), "no-such.properties"));

        assertThat(singleErrorLine(ended)).contains("Cannot read no-such.properties: no such file");
    }

    @Test
    void reportsUnknownArgument() {
        assertThat(startupError("--overide", "num.io.threads=4"))
                .contains("Unexpected argument --overide: expected --override property=value");
    }

    @Test
    void startsAndWarnsOnceAboutUnknownAndIneffectiveSettings() {
        var overrides =
                List.of(
                        "log.retention.mss=5",
                        "organisation.motto=go on",
                        "transaction.state.log.min.isr=2",
                        "background.threads=5");
        List<String> command = start();
        overrides.forEach(override -> command.addAll(List.of("--override", override)));

        try (Child child = Child.start(node.directory(), "warned", Map.of(), command)) {
            child.awaitOutput(
                    "ready",
                    out -> out.contains("Kafka Server started"),
                    java.time.Duration.ofSeconds(60));
            assertThat(child.out().lines().filter(line -> line.contains(" WARN ")))
                    .satisfiesExactlyInAnyOrder(
                            line ->
                                    assertThat(line)
                                            .contains("Unknown settings are ignored: ")
                                            .contains(
                                                    "log.retention.mss (did you mean"
                                                            + " log.retention.ms?)")
                                            .contains("organisation.motto"),
                            line ->
                                    assertThat(line)
                                            .contains("Settings have no effect because ")
                                            .contains("background.threads"));
            assertThat(child.terminate(java.time.Duration.ofSeconds(30))).isEqualTo(143);
        }
    }

    /// Starts a node that is expected to fail, and returns its single line of output.
    private String startupError(String... arguments) {
        return singleErrorLine(Child.run(node.directory(), Map.of(), start(arguments)));
    }

    private static String singleErrorLine(Child.Ended ended) {
        assertThat(ended.status()).as(ended.toString()).isEqualTo(1);
        assertThat(ended.lines()).hasSize(1);
        return ended.lines().getFirst();
    }

    private List<String> start(String... arguments) {
        var command = new ArrayList<>(List.of(startScript(), node.propertiesFile().toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    private static String startScript() {
        return Home.checkout().resolve("bin/kafka-server-start.sh").toString();
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }
}
