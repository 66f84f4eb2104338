package dev.odradek.compat.harness;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Biome, the formatter and linter for JavaScript.
public final class Biome {
    private static final String MODULE = "@biomejs/biome";

    private Biome() {}

    /// Skips the test if Biome is not installed.
    public static void require() {
        NodeJs.require(MODULE);
    }

    /// Checks the files of a project against the `biome.jsonc` in its root. Warnings fail, too.
    public static Child.Ended check(Path project) {
        Path script = NodeJs.folder().resolve("node_modules/" + MODULE + "/bin/biome");
        return Child.run(
                Home.work().resolve("biome"),
                Map.of(),
                List.of(
                        NodeJs.binary().toString(),
                        script.toString(),
                        "check",
                        "--error-on-warnings",
                        "--colors=off",
                        "--config-path=" + project,
                        project.toString()));
    }
}
