package dev.odradek.compat.comparison;

import static org.junit.jupiter.api.Assertions.fail;

import dev.odradek.compat.harness.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// With the same drawn settings, Odradek and Kafka respond alike to the same drawn requests, and
/// Odradek waits only where Kafka does. Each seed is one [Scenario] on a pair of [Clusters].
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DrawnSettingsAgreeWithKafkaIT {
    private static final int DIFFERENCES_SHOWN = 10;

    private @Nullable Clusters clusters;

    /// The default seeds share one pair of clusters, and cover a backlog and a stopped follower.
    static LongStream seeds() {
        long first = Long.getLong("seed", 195);
        return LongStream.range(first, first + Integer.getInteger("odradek.comparison.seeds", 3));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void respondsAndWaitsAsKafkaDoes(long seed) throws Exception {
        Clusters pair = clustersOf(seed);
        var comparison = new Comparison(pair);
        Throwable abort = null;
        try {
            pair.prepare(seed);
            var scenario = new Scenario(pair, comparison, seed);
            try {
                scenario.run();
            } catch (AssertionError | RuntimeException e) {
                abort = e;
            }
            scenario.cleanUp();
        } catch (AssertionError | RuntimeException e) {
            abort = abort == null ? e : abort;
            // The next seed must not depend on what this one has left behind.
            closeClusters();
        }
        Path transcript = Home.work().resolve("comparison/seed-" + seed + ".txt");
        Files.writeString(transcript, pair + "\n" + String.join("\n", comparison.transcript()));
        List<String> differences = comparison.differences();
        if (abort != null || !differences.isEmpty()) {
            fail(
                    """
                    Seed %d found %d differences%s
                    %s
                    Compared with %s
                    All requests are in %s. To repeat the seed:
                    mvn test -pl compat-tests -Dtest=%s -Dseed=%d -Dodradek.comparison.seeds=1
                    """
                            .formatted(
                                    seed,
                                    differences.size(),
                                    abort == null ? "" : ", and then failed: " + abort.getMessage(),
                                    String.join(
                                            "\n",
                                            differences.stream().limit(DIFFERENCES_SHOWN).toList()),
                                    pair,
                                    transcript,
                                    getClass().getSimpleName(),
                                    seed),
                    abort);
        }
    }

    private Clusters clustersOf(long seed) throws IOException, ReflectiveOperationException {
        if (clusters == null || !clusters.serves(seed)) {
            closeClusters();
            clusters = new Clusters(seed);
        }
        return clusters;
    }

    @AfterAll
    void closeClusters() throws IOException {
        try (var _ = clusters) {
            clusters = null;
        }
    }
}
