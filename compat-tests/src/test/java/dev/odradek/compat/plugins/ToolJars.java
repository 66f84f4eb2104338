package dev.odradek.compat.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Finds the jars that the build of the `tools` module has copied.
final class ToolJars {
    private ToolJars() {}

    /// Returns the jars in a directory of `tools/target` whose names match `glob`, in class path
    /// order.
    static List<Path> in(String directory, String glob) throws IOException {
        Path parent = Home.checkout().resolve("tools/target").resolve(directory);
        List<Path> jars = new ArrayList<>();
        try (var found = Files.newDirectoryStream(parent, glob + ".jar")) {
            found.forEach(jars::add);
        }
        assertThat(jars).as("%s.jar in %s", glob, parent).isNotEmpty();
        return jars.stream().sorted().toList();
    }

    /// Returns `kafka-clients` of the previous release.
    static Path previousClients() throws IOException {
        return in("trogdor", "kafka-clients-*").getFirst();
    }

    /// Returns `kafka-clients` of the reference release.
    static Path currentClients() throws IOException {
        return in("lib", "kafka-clients-*").getFirst();
    }
}
