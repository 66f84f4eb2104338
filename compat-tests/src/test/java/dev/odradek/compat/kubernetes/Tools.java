package dev.odradek.compat.kubernetes;

import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Requirement;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// Finds the programs that `.ci/kubernetes` installs, or else those on the `PATH`.
final class Tools {
    private static final Path INSTALLED =
            Home.checkout().resolve("compat-tests/target/kubernetes/bin");

    private Tools() {}

    /// Returns an environment with the programs on its `PATH`. Skips the test if one is missing.
    static Map<String, String> require(String... programs) {
        for (String program : programs) {
            if (!Files.isExecutable(INSTALLED.resolve(program)) && !Requirement.isOnPath(program)) {
                String option = program.startsWith("helm") ? "" : " --cluster";
                Requirement.missing(
                        program, ".ci/kubernetes" + option + ", which needs micromamba");
            }
        }
        return Map.of("PATH", INSTALLED + File.pathSeparator + System.getenv("PATH"));
    }
}
