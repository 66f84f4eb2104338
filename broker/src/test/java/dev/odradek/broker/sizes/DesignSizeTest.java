package dev.odradek.broker.sizes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.odradek.broker.RunningCluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// Measures a broker with the start script's defaults at the design size of every [Dimension], as
/// far as the limit on open files allows. It needs a complete build, and
/// `-Dodradek.sizes.percent=100`.
@EnabledIfSystemProperty(named = "odradek.sizes.percent", matches = "\\d+")
class DesignSizeTest {
    private static final int RECORDS_PER_SCRAPE = 3_000;
    private static final int SCRAPES = 4;

    @Test
    void sizingPageAgreesWithTheBroker(@TempDir Path root) throws Exception {
        Site site = Site.in(root);
        Path gcLog = root.resolve("gc.log");
        var command =
                new ProcessBuilder(
                        System.getProperty("odradek.home", "..") + "/bin/kafka-server-start.sh");
        command.environment().put("LOG_DIR", root.resolve("logs").toString());
        command.environment().merge("KAFKA_OPTS", " -Xlog:gc:file=" + gcLog, String::concat);
        try (var node = new SizedProcess(site, command);
                var population = new Population(site)) {
            long documentedBytes = fill(node, population);
            System.out.printf(
                    "While filling: the longest pause is %.0f ms%n", longestPauseMs(gcLog, 0));
            observe(site, gcLog, List.of(), 1);
            observe(
                    site,
                    gcLog,
                    List.of(
                            "/metrics",
                            "/console/api/overview",
                            "/console/api/topics",
                            "/console/api/groups?sort=lagRecords"),
                    SCRAPES);
            long liveBytes = node.liveBytes();
            System.out.printf(
                    "%,d bytes of heap in use; the sizing page says %,d%n",
                    liveBytes, documentedBytes);
            assertThat((double) liveBytes / documentedBytes).isBetween(0.7, 1.2);
            assertStateIsBelowItsLimits(site, 2 * documentedBytes);
        }
    }

    /// With the recommended heap, no producer may expire early, and no warning may be logged.
    private static void assertStateIsBelowItsLimits(Site site, long heapBytes) throws Exception {
        assertThat(
                        Pattern.compile(
                                        "(?m)^odradek_\\w+(coordinator|producer)state_usedbytes (.*)")
                                .matcher(site.get(site.page("/metrics")).body())
                                .results())
                .hasSize(2)
                .allMatch(used -> Double.parseDouble(used.group(2)) < heapBytes / 4.0 * 0.75);
    }

    /// @return the heap that the sizing page predicts
    private static long fill(SizedProcess node, Population population) throws Exception {
        long descriptors =
                ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                        .getMaxFileDescriptorCount();
        long liveBytes = node.liveBytes();
        long documentedBytes = liveBytes;
        for (Dimension each : Dimension.values()) {
            int count = each.design / 100 * Integer.getInteger("odradek.sizes.percent");
            if (each == Dimension.CONNECTIONS) {
                count = Math.clamp(descriptors / 4, 1, count);
            }
            population.grow(each, count);
            long before = liveBytes;
            liveBytes = node.liveBytes();
            documentedBytes += count * each.documentedBytes();
            System.out.printf(
                    "%,d %s: %,d bytes each%n", count, each, (liveBytes - before) / count);
        }
        return documentedBytes;
    }

    /// Reads the pages every 15 seconds beside a producer.
    private static void observe(Site site, Path gcLog, List<String> pages, int rounds)
            throws Exception {
        int earlierLines = Files.readAllLines(gcLog).size();
        try (var producer = new SteadyProducer(site)) {
            for (int round = 1; round <= rounds; round++) {
                for (String page : pages) {
                    long startNanos = System.nanoTime();
                    site.skim(site.page(page));
                    System.out.printf(
                            "%s: %d ms%n", page, (System.nanoTime() - startNanos) / 1_000_000);
                }
                int records = round * RECORDS_PER_SCRAPE;
                RunningCluster.await(
                        "the next scrape is due", () -> producer.acknowledged() >= records);
            }
            System.out.printf(
                    "With %d pages: the longest pause is %.0f ms, and the producer's p99 %.1f ms%n",
                    pages.size(), longestPauseMs(gcLog, earlierLines), producer.p99Ms());
        }
    }

    /// Omits the collections with which the test measures the heap.
    private static double longestPauseMs(Path gcLog, int skippedLines) throws IOException {
        return Files.readAllLines(gcLog).stream()
                .skip(skippedLines)
                .filter(line ->
                        line.contains("Pause")
                                && line.endsWith("ms")
                                && !line.contains("Heap Inspection"))
                .mapToDouble(line -> Double.parseDouble(line.replaceFirst(".* ([0-9.]+)ms", "$1")))
                .max()
                .orElse(0);
    }
}
