package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The archive in [Home#packages].
final class Archive {
    private Archive() {}

    /// The content of the file `VERSION`.
    record Build(String version, String commit) {}

    /// Unpacks the archive into a directory, which becomes the installation.
    static Path unpack(Path directory) throws IOException {
        Path home = Files.createDirectories(directory);
        var command = List.of("tar", "xzf", file().toString(), "--strip-components=1");
        Child.Ended ended = Child.run(home, Map.of(), command);
        assertThat(ended.status()).as(ended::toString).isZero();
        return home;
    }

    static Build buildOf(Path home) throws IOException {
        String[] words = Files.readString(home.resolve("VERSION")).strip().split(" ", 2);
        return new Build(words[0], words[1]);
    }

    private static Path file() throws IOException {
        Path packages = Home.packages();
        if (!Files.isDirectory(packages)
                || Folders.files(packages).stream()
                        .noneMatch(file -> file.toString().endsWith(".tgz"))) {
            Requirement.missing("the archive", "mvn -pl package -am -DskipTests package");
        }
        try (Stream<Path> files = Files.list(packages)) {
            List<Path> archives =
                    files.filter(file -> file.toString().matches(".*/odradek-\\d[^/]*\\.tgz"))
                            .toList();
            assertThat(archives).as("archives in %s", packages).hasSize(1);
            return archives.getFirst();
        }
    }
}
