package dev.odradek.compat.harness;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// Programs that a script in `.ci` installs from conda-forge. Those on the `PATH` serve as well.
public enum CondaTools {
    ACTIONLINT("actionlint", ".ci/clients"),
    HELM("kubernetes", ".ci/kubernetes"),
    KUBERNETES("kubernetes", ".ci/kubernetes --cluster"),
    SERVERS("servers", ".ci/integrations");

    private final String directory;
    private final String installer;

    CondaTools(String directory, String installer) {
        this.directory = directory;
        this.installer = installer;
    }

    /// Returns the command of a program. Skips the test if it is missing.
    public String find(String program) {
        require(program);
        Path file = bin().resolve(program);
        return Files.isExecutable(file) ? file.toString() : program;
    }

    /// Returns an environment with the programs on its `PATH`. Skips the test if one is missing.
    public Map<String, String> require(String... programs) {
        Path installed = bin();
        for (String program : programs) {
            if (!Files.isExecutable(installed.resolve(program)) && !Requirement.isOnPath(program)) {
                Requirement.missing(program, installer + ", which needs micromamba");
            }
        }
        return Map.of("PATH", installed + File.pathSeparator + System.getenv("PATH"));
    }

    private Path bin() {
        return Home.checkout().resolve("compat-tests/target/" + directory + "/bin");
    }
}
