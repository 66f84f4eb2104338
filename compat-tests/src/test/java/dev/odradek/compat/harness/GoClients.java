package dev.odradek.compat.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Builds the program in `clients/go` with the libraries that Debian installs.
final class GoClients {
    private static final Path LIBRARIES = Path.of("/usr/share/gocode");
    private static final Path DIRECTORY = Home.work().resolve("go");

    private static boolean isBuilt;

    private GoClients() {}

    /// Skips the test if Go or a library is not installed.
    static void require() {
        if (!Requirement.isOnPath("go")
                || !Files.isDirectory(LIBRARIES.resolve("src/github.com/Shopify/sarama"))
                || !Files.isDirectory(LIBRARIES.resolve("src/github.com/segmentio/kafka-go"))) {
            Requirement.missing("Go with Sarama and kafka-go", ".ci/integrations");
        }
    }

    /// Returns the command for a client. The first call also checks the format, and lints.
    static synchronized List<String> program(String client) {
        if (!isBuilt) {
            String script = "cd \"$1\" && ! gofmt -d . | grep . && go vet && go build -o \"$2\"";
            Child.Ended build =
                    Child.run(
                            DIRECTORY,
                            Map.of(
                                    "GO111MODULE",
                                    "off",
                                    "GOPATH",
                                    LIBRARIES.toString(),
                                    "GOCACHE",
                                    DIRECTORY.resolve("cache").toString()),
                            List.of(
                                    "sh",
                                    "-c",
                                    script,
                                    "build",
                                    ForeignClient.resource("go"),
                                    DIRECTORY.resolve("client").toString()));
            assertThat(build.status()).as("%s", build.lines()).isZero();
            isBuilt = true;
        }
        return List.of(DIRECTORY.resolve("client").toString(), client);
    }
}
