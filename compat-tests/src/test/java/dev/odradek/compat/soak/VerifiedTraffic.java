package dev.odradek.compat.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.traffic.History;
import dev.odradek.compat.traffic.Keeping;
import dev.odradek.compat.traffic.Reader;
import dev.odradek.compat.traffic.Strand;
import dev.odradek.compat.traffic.Writer;
import dev.odradek.compat.traffic.Writers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// Idempotent producers with `acks=all`, and a consumer that checks each record against its
/// acknowledgement. They use three topics: one that keeps everything, one that rolls and deletes
/// segments all the time, and one with many lightly loaded partitions.
public final class VerifiedTraffic implements AutoCloseable {
    private static final int PARTITIONS = 6;
    private static final short REPLICAS = SoakCluster.NODES;
    private static final Map<String, String> ROLLING =
            Map.of("segment.ms", "4000", "segment.bytes", "1048576", "retention.bytes", "3145728");
    // Few requests keep the test cheap.
    private static final Map<String, Object> PRODUCER =
            Map.of("linger.ms", 800, "batch.size", 128 * 1024);

    private final SoakCluster cluster;
    private final long seed;
    private final List<Writer> writers = new ArrayList<>();
    private final List<TopicPartition> rolling;
    private final History history;
    private final Reader reader;

    /// Creates the topics and starts the clients.
    public VerifiedTraffic(SoakCluster cluster, int lightPartitions, long seed) {
        this.cluster = cluster;
        this.seed = seed;
        var ledger = cluster.create(new NewTopic("ledger", PARTITIONS, REPLICAS));
        var light = cluster.create(new NewTopic("light", lightPartitions, REPLICAS));
        rolling = cluster.create(new NewTopic("rolling", PARTITIONS, REPLICAS).configs(ROLLING));
        startWriter(ledger, Keeping.ALL, new Writer.Load(40, 400));
        startWriter(ledger, Keeping.ALL, new Writer.Load(40, 400));
        startWriter(light, Keeping.ALL, new Writer.Load(20, 200));
        startWriter(rolling, Keeping.NEWEST, new Writer.Load(20, 16_000));
        history = History.alongside(strands());
        reader = Reader.follow(cluster.bootstrap(), history);
    }

    private void startWriter(List<TopicPartition> partitions, Keeping keeping, Writer.Load load) {
        Map<TopicPartition, Keeping> kept = new HashMap<>();
        partitions.forEach(partition -> kept.put(partition, keeping));
        writers.add(Writer.start(writers.size(), cluster.bootstrap(), kept, load, seed, PRODUCER));
    }

    private List<Strand> strands() {
        return writers.stream().flatMap(writer -> writer.strands().stream()).toList();
    }

    /// Waits until all records that were sent so far are acknowledged.
    public void awaitAcknowledged() {
        Map<Strand, Integer> sent = new HashMap<>();
        strands().forEach(strand -> sent.put(strand, strand.sent()));
        cluster.await(
                "acknowledgement of all records",
                () -> {
                    writers.forEach(Writer::check);
                    return sent.entrySet().stream()
                            .allMatch(each -> each.getKey().acknowledged() >= each.getValue());
                });
        assertThat(history.violations()).as("violations seen by the consumer").isEmpty();
    }

    public long acknowledged() {
        return Writers.acknowledged(writers);
    }

    /// Stops the clients, reads all topics again, and fails if an acknowledged record is missing,
    /// duplicated, out of order or at another offset.
    public void finish() {
        writers.forEach(Writer::finish);
        reader.finish();
        var afterwards = History.afterwards(strands());
        Reader.readAll(cluster.bootstrap(), afterwards);
        afterwards.checkContainsReadsOf(history);
        for (History each : List.of(history, afterwards)) {
            assertThat(each.violations()).as("violations seen by the consumer").isEmpty();
            assertThat(each.lostAtEnd()).as("lost at the ends of logs").isZero();
        }
    }

    /// The number of records that retention has deleted.
    public long deleted() {
        return cluster.offsets(rolling, OffsetSpec.earliest());
    }

    @Override
    public void close() {
        writers.forEach(Writer::abandonAsync);
        reader.close();
        writers.forEach(Writer::close);
    }
}
