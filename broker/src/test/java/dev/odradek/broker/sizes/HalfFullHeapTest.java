package dev.odradek.broker.sizes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Fills half of a small heap according to the sizing page, and then takes all [Looks], eight at a
/// time, beside a producer.
@Tag("long")
class HalfFullHeapTest {
    private static final int HEAP_MB = 128;
    private static final int AT_A_TIME = 8;

    @TempDir private Path root = Path.of("");

    @Test
    void survivesWithAllDimensions() throws Exception {
        survives(List.of(Dimension.values()));
    }

    @ParameterizedTest
    @EnumSource(names = {"TOPICS", "ACLS", "OFFSETS", "MEMBERS", "PRODUCERS", "TRANSACTIONAL_IDS"})
    void survivesWithOnly(Dimension dimension) throws Exception {
        survives(List.of(dimension));
    }

    private void survives(List<Dimension> dimensions) throws Exception {
        Site site = Site.in(root);
        try (var node = SizedProcess.withHeap(site, HEAP_MB);
                var population = new Population(site)) {
            long designBytes = 0;
            for (Dimension each : dimensions) {
                designBytes += each.design * each.documentedBytes();
            }
            long emptyBytes = node.liveBytes();
            long roomBytes = (HEAP_MB << 20) / 2 - emptyBytes;
            for (Dimension each : dimensions) {
                population.grow(each, (int) (each.design * roomBytes / designBytes) / 100 * 100);
            }
            double share = (double) (node.liveBytes() - emptyBytes) / roomBytes;
            System.out.printf("%s take %.2f times what the sizing page says%n", dimensions, share);

            try (var producer = new SteadyProducer(site)) {
                for (var look : new Looks(site, population).all().entrySet()) {
                    assertThatCode(() -> takeTogether(site, look.getValue()))
                            .as(look.getKey())
                            .doesNotThrowAnyException();
                }
                assertThat(producer.acknowledged()).isPositive();
            }
            assertEveryGroupHasItsLag(site, population);
            assertThat(share)
                    .as("the heap in use, relative to the sizing page")
                    .isBetween(0.6, 1.1);
        }
    }

    private static void takeTogether(Site site, Looks.Look look) throws Exception {
        Callable<Boolean> one =
                () -> {
                    try (Wire wire = site.connect()) {
                        look.run(wire);
                        return true;
                    }
                };
        try (ExecutorService threads = Executors.newFixedThreadPool(AT_A_TIME)) {
            for (Future<Boolean> each : threads.invokeAll(Collections.nCopies(AT_A_TIME, one))) {
                each.get();
            }
        }
    }

    /// All groups have committed offset 0, so their lag in a topic is the sum of its end offsets.
    private static void assertEveryGroupHasItsLag(Site site, Population population)
            throws Exception {
        String page = site.get(site.page("/metrics?names=kafka_exporter")).body();
        Map<String, Long> ends =
                Pattern.compile("kafka_topic_partition_current_offset\\{topic=\"(.*?)\".* (\\d+)")
                        .matcher(page)
                        .results()
                        .collect(
                                Collectors.toMap(
                                        each -> each.group(1),
                                        each -> Long.valueOf(each.group(2)),
                                        Long::sum));
        assertThat(
                        Pattern.compile(
                                        "_lag_sum\\{consumergroup=\"service-.*topic=\"(.*)\"} (\\d+)")
                                .matcher(page)
                                .results())
                .hasSize(population.count(Dimension.OFFSETS) / Population.PARTITIONS_PER_TOPIC)
                .allMatch(lag -> Long.valueOf(lag.group(2)).equals(ends.get(lag.group(1))));
    }
}
