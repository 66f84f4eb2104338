package dev.odradek.compat.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// Bursts of large requests: new idempotent producers each send one large record at the same time.
public final class Bursts implements AutoCloseable {
    private static final int PARTITIONS = 6;
    private static final int PRODUCERS = 12;
    private static final int RECORD_BYTES = 6_000_000;
    private static final int REQUEST_BYTES_MAX = 8 << 20;
    private static final int TIMEOUT_MS = 600_000;

    private final SoakCluster cluster;
    private final List<TopicPartition> partitions;
    private final byte[] value = new byte[RECORD_BYTES];
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> inFlight = new ArrayList<>();
    private long sent;

    /// Creates the topic.
    public Bursts(SoakCluster cluster) {
        this.cluster = cluster;
        String limit = Integer.toString(REQUEST_BYTES_MAX);
        Map<String, String> configs =
                Map.of(
                        "max.message.bytes",
                        limit,
                        "segment.bytes",
                        limit,
                        "retention.bytes",
                        Integer.toString(2 * REQUEST_BYTES_MAX));
        partitions =
                cluster.create(
                        new NewTopic("bursts", PARTITIONS, (short) SoakCluster.NODES)
                                .configs(configs));
    }

    /// Starts a burst.
    public void start() {
        for (int producer = 0; producer < PRODUCERS; producer++) {
            TopicPartition partition = partitions.get(producer % PARTITIONS);
            inFlight.add(threads.submit(() -> send(partition)));
            sent++;
        }
    }

    private void send(TopicPartition partition) {
        var producer =
                Clients.of(cluster.bootstrap())
                        .with("enable.idempotence", true)
                        .with("enable.metrics.push", false)
                        .with("max.request.size", REQUEST_BYTES_MAX)
                        .with("max.block.ms", TIMEOUT_MS)
                        .with("delivery.timeout.ms", TIMEOUT_MS)
                        .producer();
        try {
            SoakCluster.get(
                    producer.send(
                            new ProducerRecord<>(
                                    partition.topic(), partition.partition(), new byte[0], value)));
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    /// Waits until all records are acknowledged, and checks that each was written once.
    public void awaitAcknowledged() {
        inFlight.forEach(SoakCluster::get);
        inFlight.clear();
        // The high watermark of a new leader may lag for a moment.
        cluster.await("commit of all large records", () -> written() >= sent);
        assertThat(written()).as("large records in the log").isEqualTo(sent);
    }

    private long written() {
        return cluster.offsets(partitions, OffsetSpec.latest());
    }

    public long sent() {
        return sent;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
