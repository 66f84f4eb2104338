package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Requirement;
import dev.odradek.compat.harness.RoundTrip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Tests the archive that `mvn package` builds, unpacked on this machine. [PackageIT] tests it in
/// an otherwise empty container.
class ArchiveIT {
    @Test
    void unpackedArchiveServesClientsAndItsOwnTools() throws IOException {
        try (Node node = Node.create("archive", Map.of())) {
            Path home = unpack(node.directory().resolve("with space"));
            node.odradekHome(home).format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);

            RoundTrip.check(node.bootstrap(), "first", List.of("one"));
            String tool = home.resolve("bin/kafka-topics.sh").toString();
            String topics = run(home, tool, "--bootstrap-server", node.bootstrap(), "--list");

            assertThat(topics.lines()).contains("first");
            node.stop();
        }
    }

    private static Path unpack(Path directory) throws IOException {
        Path home = Files.createDirectories(directory);
        run(home, "tar", "xzf", archive().toString(), "--strip-components=1");
        return home;
    }

    private static Path archive() throws IOException {
        Path built = Home.checkout().resolve("package/target");
        if (!Files.isDirectory(built)) {
            Requirement.missing("the archive", "mvn -pl package -am package");
        }
        try (Stream<Path> files = Files.list(built)) {
            List<Path> archives = files.filter(file -> file.toString().endsWith(".tgz")).toList();
            assertThat(archives).as("archives in %s", built).hasSize(1);
            return archives.getFirst();
        }
    }

    private static String run(Path directory, String... command) {
        Child.Ended ended = Child.run(directory, Map.of(), List.of(command));
        assertThat(ended.status()).as(ended::toString).isZero();
        return ended.out();
    }
}
