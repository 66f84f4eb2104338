package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Namespaces;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.RoundTrip;
import dev.odradek.compat.harness.ScratchHome;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests starting a node without a properties file.
@Tag("smoke")
class QuickStartIT {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    private static final int API_VERSIONS = 18;

    private final int port = Ports.free();
    private final int controllerPort = Ports.free();

    @Test
    void formatsOnFirstStartAndPrintsNextStepWithinTenLines() throws IOException {
        ScratchHome home = ScratchHome.create("quick-start");
        String first;
        try (Child node = start(home, "first")) {
            node.awaitOutput("ready", out -> out.contains("; try: "), START_TIMEOUT);
            assertPrintsNextStep(node);
            first = Files.readString(home.data().resolve("meta.properties"));
            RoundTrip.check("127.0.0.1:" + port, "first", List.of("one"));
            assertThat(node.terminate(STOP_TIMEOUT)).isEqualTo(143);
        }
        assertThat(first).contains("cluster.id=", "node.id=1\n", "version=1\n");
        assertThat(home.path()).isDirectoryContaining("glob:**/data");

        try (Child node = start(home, "second")) {
            node.awaitOutput("ready", out -> out.contains("; try: "), START_TIMEOUT);
            assertPrintsNextStep(node);
            RoundTrip.check("127.0.0.1:" + port, "first", List.of("one", "two"));
            assertThat(node.terminate(STOP_TIMEOUT)).isEqualTo(143);
        }
        assertThat(home.data().resolve("meta.properties")).hasContent(first);
    }

    @Test
    void servesRequestsOnceReadinessLinesAreLogged() throws IOException {
        ScratchHome home = ScratchHome.create("quick-start-lines");
        try (Child node = start(home, "node")) {
            node.awaitOutput("\"Kafka Server started\"", QuickStartIT::hasStarted, START_TIMEOUT);
            int served = apiVersions(port);
            assertThat(node.out().lines().limit(10))
                    .anyMatch(line -> line.matches(".*Transitioning from RECOVERY to RUNNING.*"));
            assertThat(served).isEqualTo(0);
            node.terminate(STOP_TIMEOUT);
        }
    }

    @Test
    void doesNotFormatDataWithoutMetaProperties() throws IOException {
        ScratchHome home = ScratchHome.create("quick-start-lost");
        Path data = Files.createDirectories(home.data().resolve("orders-0"));

        try (Child node = start(home, "node")) {
            assertThat(node.awaitExit(START_TIMEOUT)).isEqualTo(1);
            assertThat(withoutAotCacheLine(node.out()))
                    .singleElement()
                    .asString()
                    .contains(home.data() + " is not empty (it contains orders-0)")
                    .contains("meta.properties: move the directory away");
            assertThat(node.err()).isEmpty();
        }
        assertThat(data.getParent()).isDirectoryNotContaining("glob:**/*.{properties,checkpoint}");
    }

    @Test
    void rejectsDataDirectoryWithCommaInPath() {
        ScratchHome home = ScratchHome.create("quick-start, comma");

        try (Child node = start(home, "node")) {
            assertThat(node.awaitExit(START_TIMEOUT)).isEqualTo(1);
            assertThat(withoutAotCacheLine(node.out()))
                    .singleElement()
                    .asString()
                    .contains("Cannot store data in " + home.data())
                    .contains("--override log.dirs=<path>");
        }
        assertThat(home.path())
                .isDirectoryNotContaining(path ->
                        !Files.isSymbolicLink(path)
                                && Files.isDirectory(path)
                                && !path.endsWith("logs")
                                && !path.endsWith("target"));
    }

    /// Covers a package's home directory, which root owns, and a `data/` left behind by an earlier
    /// run as root.
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"", "data"})
    void fallsBackToUserDirectoryWhenHomeIsReadOnly(String readOnly) throws IOException {
        ScratchHome home = ScratchHome.create("quick-start-read-only");
        Path readOnlyDirectory = Files.createDirectories(home.path().resolve(readOnly));
        Path userDirectory = home.path().resolveSibling("quick-start-own");
        Folders.deleteTree(userDirectory);
        var command = new ArrayList<>(Namespaces.mounts(home.path()));
        command.addAll(
                List.of(
                        "bash",
                        "-e",
                        "-c",
                        "mount --bind $0 $0; mount -o remount,ro,bind $0; exec \"$@\"",
                        readOnlyDirectory.toString()));
        command.addAll(quickStart(home));

        try (Child node =
                Child.start(
                        userDirectory,
                        "node",
                        Map.of("XDG_DATA_HOME", userDirectory.toString()),
                        command)) {
            node.awaitOutput("ready", out -> out.contains("; try: "), START_TIMEOUT);
            assertThat(withoutAotCacheLine(node.out()))
                    .first()
                    .isEqualTo(
                            "Using %s/odradek/data because %s is not writable"
                                    .formatted(userDirectory, readOnlyDirectory));
            assertThat(node.terminate(STOP_TIMEOUT)).isEqualTo(143);
        }
        assertThat(userDirectory.resolve("odradek/data/meta.properties")).exists();
    }

    private void assertPrintsNextStep(Child node) {
        List<String> lines = node.out().lines().toList();
        assertThat(lines).hasSizeLessThanOrEqualTo(10);
        assertThat(lines.getLast())
                .matches(
                        "\\[.{23}] INFO Ready on 127\\.0\\.0\\.1:"
                                + port
                                + ": Odradek [0-9.]+ \\(Apache Kafka "
                                + Pattern.quote(KafkaRelease.REFERENCE.version())
                                + "\\), commit (\\p{XDigit}{12}(-dirty)?|unknown), started in"
                                + " [0-9]+ ms; try: bin/kafka-topics\\.sh --bootstrap-server"
                                + " 127\\.0\\.0\\.1:"
                                + port
                                + " --create --topic first .*");
        assertThat(node.err()).isEmpty();
    }

    private Child start(ScratchHome home, String name) {
        return Child.start(home.path(), name, Map.of(), quickStart(home));
    }

    private List<String> quickStart(ScratchHome home) {
        String listeners =
                "PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://127.0.0.1:" + controllerPort;
        return home.script(
                "kafka-server-start.sh",
                List.of(
                        "--override",
                        "listeners=" + listeners,
                        "--override",
                        "controller.quorum.bootstrap.servers=127.0.0.1:" + controllerPort));
    }

    private static boolean hasStarted(String out) {
        return out.lines().anyMatch(line -> line.matches(".*Kafka Server started.*"));
    }

    /// Sends a single ApiVersions request and returns the error code of the response.
    private static int apiVersions(int port) throws IOException {
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout((int) STOP_TIMEOUT.toMillis());
            var out = new DataOutputStream(socket.getOutputStream());
            int correlationId = 7;
            out.writeInt(3 * Short.BYTES + Integer.BYTES);
            out.writeShort(API_VERSIONS);
            out.writeShort(0); // version
            out.writeInt(correlationId);
            out.writeShort(-1); // null client ID
            var in = new DataInputStream(socket.getInputStream());
            assertThat(in.readInt()).as("length").isGreaterThan(6);
            assertThat(in.readInt()).isEqualTo(correlationId);
            return in.readShort();
        }
    }

    /// Returns the output lines, without the line that the first start after a build prints.
    private static List<String> withoutAotCacheLine(String out) {
        return out.lines().filter(line -> !line.startsWith("Creating AOT caches ")).toList();
    }
}
