package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// A feature that is not configured costs nothing at startup.
class UnusedFeaturesIT {
    /// About 5% above the count. Each class adds to the startup time and to the resident set.
    private static final int STARTUP_CLASSES_MAX = 2_950;

    private static final Pattern UNUSED =
            Pattern.compile(
                    " dev\\.odradek\\.broker\\.(tier|s3|registry|schema|security\\.tls)\\."
                            + "| (io\\.netty\\.handler|sun\\.security)\\.ssl\\."
                            + "|\\.security\\.acl\\.(\\w*Rule|AuthorizedHandler)"
                            + "|\\.(request|wire)\\.legacy\\.(?!LegacyPart )");

    @Test
    void nodeLoadsNoClassOfUnusedFeatures() throws IOException {
        try (Node node = Node.create("unused-features", Map.of())) {
            Path loaded = node.directory().resolve("loaded.txt");
            // With the AOT cache, the JVM loads every class of the training run at startup.
            node.environment("KAFKA_OPTS", "-XX:AOTMode=off -Xlog:class+load:file=" + loaded);
            node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);

            List<String> lines = Files.readAllLines(loaded);
            assertThat(lines)
                    .anyMatch(line -> line.contains(".broker.BrokerServer "))
                    .anyMatch(line -> line.contains(".security.acl.NoAuthorization "))
                    .filteredOn(UNUSED.asPredicate())
                    .isEmpty();
            assertThat(lines.stream().filter(line -> line.contains(" dev.odradek.")).count())
                    .as("classes and lambdas of Odradek that a start loads")
                    .isLessThan(STARTUP_CLASSES_MAX);
        }
    }
}
