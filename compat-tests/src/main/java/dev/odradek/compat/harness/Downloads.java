package dev.odradek.compat.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Jars of other projects, which Maven downloads on first use.
public final class Downloads {
    private Downloads() {}

    /// Returns `jars`, after filling it with the dependencies of a POM unless it exists.
    ///
    /// @param pom relative to the checkout
    /// @param option a Maven option that selects the dependencies
    public static Path dependencies(Path jars, String pom, String option) {
        return createOnce(
                jars,
                target -> {
                    Child.Ended maven =
                            Child.run(
                                    target.resolveSibling("maven"),
                                    Map.of(),
                                    List.of(
                                            "mvn",
                                            "-B",
                                            "-q",
                                            "-f",
                                            Home.checkout().resolve(pom).toString(),
                                            option,
                                            "-DoutputDirectory=" + target,
                                            "dependency:copy-dependencies"));
                    if (maven.status() != 0) {
                        throw new AssertionError("Failed to download " + jars + "\n" + maven.out());
                    }
                });
    }

    /// Returns the directory with the files that a profile of `compat-tests/store/pom.xml` selects.
    public static Path profile(String name) {
        return dependencies(
                Home.remoteStore().resolve(name), "compat-tests/store/pom.xml", "-P" + name);
    }

    /// Returns `directory`, after creating it unless it exists. It is filled under a temporary
    /// name, because other test JVMs may need it too.
    public static Path createOnce(Path directory, Consumer<Path> fill) {
        if (Files.isDirectory(directory)) {
            return directory;
        }
        try {
            Path temporary =
                    Files.createTempDirectory(Files.createDirectories(directory.getParent()), ".");
            try {
                Path content = temporary.resolve("content");
                fill.accept(content);
                Files.move(content, directory, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Folders.deleteTree(temporary);
            }
        } catch (IOException e) {
            if (!Files.isDirectory(directory)) {
                throw new UncheckedIOException(e);
            }
        }
        return directory;
    }
}
