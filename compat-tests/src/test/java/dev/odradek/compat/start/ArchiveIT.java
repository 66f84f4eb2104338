package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.RoundTrip;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the archive that `mvn package` builds, unpacked on this machine. [PackageIT] tests it in
/// an otherwise empty container.
class ArchiveIT {
    @Test
    void unpackedArchiveServesClientsAndItsOwnTools() throws IOException {
        try (Node node = Node.create("archive", Map.of())) {
            Path home = Archive.unpack(node.directory().resolve("with space"));
            node.odradekHome(home).format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);

            RoundTrip.check(node.bootstrap(), "first", List.of("one"));
            String tool = home.resolve("bin/kafka-topics.sh").toString();
            String topics = run(home, tool, "--bootstrap-server", node.bootstrap(), "--list");

            assertThat(topics.lines()).contains("first");
            String commands =
                    "PATH=$PWD/bin:$PATH\n" + EveryCommand.script(node.bootstrap(), Ports.free());
            EveryCommand.assertAllRan(run(home, "bash", "-c", commands));
            Archive.Build build = Archive.buildOf(home);
            assertThat(node.process().out())
                    .contains(
                            "Odradek " + build.version() + " (", "commit " + build.commit() + ",");
            node.stop();
        }
    }

    private static String run(Path directory, String... command) {
        Child.Ended ended = Child.run(directory, Map.of(), List.of(command));
        assertThat(ended.status()).as(ended::toString).isZero();
        return ended.out();
    }
}
