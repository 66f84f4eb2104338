package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.benchmarks.result.Spread;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.AlterConsumerGroupOffsetsResult;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// Measures Prometheus scrapes of a node with many partitions and groups.
///
/// @param counts the increasing number of partitions after each step
/// @param groups the number of groups with a committed offset
public record Scrapes(String name, List<Integer> counts, int groups) implements Stage {
    private static final int SCALED_MIN = 20;
    private static final int SCRAPES_MIN = 4;
    private static final int SCRAPES_MAX = 100;

    /// Long enough for JIT compilation, and for scrapes that take seconds.
    private static final Duration SCRAPING = Duration.ofSeconds(30);

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        progress.stepStarted(name);
        int port = Ports.free();
        try (Node node = peer.nodeWithMetrics("bench-" + peer.key(), port, Map.of())) {
            FirstRecord.of(peer, node, "first");
            try (var broker = new MeasuredBroker(peer, round, pace, findings, node);
                    var client = new Scrape.Client(port)) {
                commit(broker, Math.toIntExact(pace.scaled(groups, SCALED_MIN)));
                int created = 0;
                for (int count : counts) {
                    int scaled = Math.toIntExact(pace.scaled(count, SCALED_MIN));
                    if (!peer.isOdradek() && scaled > broker.process().filesMax()) {
                        // Apache Kafka keeps a file open per partition, and would exit at the
                        // limit.
                        break;
                    }
                    progress.stepStarted(name + " " + scaled);
                    broker.createIdle(created, scaled);
                    created = scaled;
                    measure(broker, client, count, created);
                }
            }
        }
    }

    private static void commit(MeasuredBroker broker, int groups)
            throws MeasurementRejectedException {
        var offset = Map.of(new TopicPartition("first", 0), new OffsetAndMetadata(0));
        List<AlterConsumerGroupOffsetsResult> commits = new ArrayList<>();
        for (int i = 0; i < groups; i++) {
            commits.add(broker.admin().alterConsumerGroupOffsets("group-" + i, offset));
        }
        for (AlterConsumerGroupOffsetsResult commit : commits) {
            try {
                commit.all().get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new MeasurementRejectedException("interrupted");
            } catch (ExecutionException e) {
                throw new MeasurementRejectedException("an offset commit failed: " + e.getCause());
            }
        }
    }

    /// Uses only the second half of the scrapes, after class loading and JIT compilation.
    ///
    /// @param count the unscaled number of partitions, as used in goals and figure names
    /// @param created the actual number of partitions
    private void measure(MeasuredBroker broker, Scrape.Client client, int count, int created)
            throws MeasurementRejectedException {
        List<Double> millis = new ArrayList<>();
        long sizeBytes = 0;
        long end = System.nanoTime() + SCRAPING.toNanos();
        while (millis.size() < SCRAPES_MIN
                || (millis.size() < SCRAPES_MAX && System.nanoTime() - end < 0)) {
            Scrape scrape = client.scrape();
            millis.add(scrape.millis());
            sizeBytes = scrape.sizeBytes();
        }
        broker.recordFigure(
                name,
                "time-" + count,
                created + " partitions: scrape time",
                FigureUnit.MILLIS,
                Spread.of(millis.subList(millis.size() / 2, millis.size())).median());
        broker.recordDetail(
                name,
                "size-" + count,
                created + " partitions: scrape size",
                FigureUnit.MIB,
                sizeBytes / (double) (1024 * 1024));
    }
}
