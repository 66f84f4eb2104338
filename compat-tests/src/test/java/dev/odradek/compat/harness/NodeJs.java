package dev.odradek.compat.harness;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Locates the Node.js binary and the npm modules that `.ci/clients` installs.
final class NodeJs {
    private NodeJs() {}

    static Path folder() {
        return Home.npm();
    }

    static Path binary() {
        for (String architecture : List.of("x64", "arm64")) {
            Path binary = modules().resolve("node-linux-" + architecture + "/bin/node");
            if (Files.isExecutable(binary)) {
                return binary;
            }
        }
        return Path.of("node");
    }

    static void require(String module) {
        if (!Files.isDirectory(modules().resolve(module))) {
            Requirement.missing("npm module " + module, ".ci/clients");
        }
    }

    private static Path modules() {
        return folder().resolve("node_modules");
    }
}
