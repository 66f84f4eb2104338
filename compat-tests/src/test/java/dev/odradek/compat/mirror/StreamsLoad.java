package dev.odradek.compat.mirror;

import static dev.odradek.compat.mirror.OrderCounts.INPUT;
import static dev.odradek.compat.mirror.OrderCounts.KEYS;
import static dev.odradek.compat.mirror.OrderCounts.OUTPUT;
import static dev.odradek.compat.mirror.OrderCounts.REPARTITION;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.JavaProgram;
import dev.odradek.compat.harness.NumberedTopic;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Runs [OrderCounts] on one cluster after the other, feeds it, and verifies its counts.
final class StreamsLoad implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final TopicPartition COUNTS = new TopicPartition(OUTPUT, 0);
    private static final int PARTITIONS = 2;
    private static final int RECORDS_PER_FEED = 10 * KEYS;

    private final Path directory;
    private String bootstrap;
    private @Nullable Child process;
    private int written;

    /// Creates the input and the output in the source.
    StreamsLoad(SourceCluster source) {
        directory = source.directory();
        bootstrap = source.bootstrap();
        new Topics(bootstrap).create(INPUT, PARTITIONS, Map.of());
        new Topics(bootstrap).create(OUTPUT, 1, Map.of());
    }

    /// Starts the application without local state, so that it restores its store from the
    /// changelog.
    ///
    /// @param cluster the addresses for the test's own clients
    void start(String name, String cluster, Clients client) throws IOException {
        bootstrap = cluster;
        Path settings = directory.resolve(name + ".properties");
        Operator.write(settings, client);
        process =
                JavaProgram.start(
                        directory,
                        name,
                        OrderCounts.class,
                        settings.toString(),
                        directory.resolve(name + "-state").toString());
        feed();
        awaitCounts();
    }

    void feed() {
        new NumberedTopic(bootstrap, INPUT, PARTITIONS, 0).write(written, RECORDS_PER_FEED);
        written += RECORDS_PER_FEED;
    }

    /// Feeds the application until it has purged records that it has yet to write.
    void awaitPurge() {
        var topics = new Topics(bootstrap);
        var ends =
                IntStream.range(0, PARTITIONS).mapToLong(i -> topics.end(REPARTITION, i)).toArray();
        Await.within(TIMEOUT)
                .everyMs(2_000)
                .showing(requireNonNull(process)::printed)
                .until(
                        "a purge of " + REPARTITION,
                        () -> {
                            feed();
                            return IntStream.range(0, PARTITIONS)
                                    .anyMatch(i -> topics.start(REPARTITION, i) > ends[i]);
                        });
    }

    /// Shuts the application down, and checks that it has counted each record once.
    void finish() {
        awaitCounts();
        requireNonNull(process).terminate(TIMEOUT);
        assertThat(counts()).hasSize(KEYS).containsOnly(written / KEYS);
    }

    private void awaitCounts() {
        Await.within(TIMEOUT)
                .everyMs(1_000)
                .showing(requireNonNull(process)::printed)
                .until(
                        "counts of " + written / KEYS,
                        this::counts,
                        counts ->
                                counts.stream().filter(count -> count >= written / KEYS).count()
                                        == KEYS);
    }

    /// Returns the latest committed count of each key.
    private List<Integer> counts() {
        return Contents.read(bootstrap, List.of(COUNTS)).lastByKey(COUNTS).values().stream()
                .map(record ->
                        new String(HexFormat.of().parseHex(record.value()), StandardCharsets.UTF_8))
                .map(Integer::valueOf)
                .toList();
    }

    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }
}
