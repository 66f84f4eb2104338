package dev.odradek.benchmarks.micro;

import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.metrics.text.MetricsText;
import dev.odradek.broker.metrics.text.MetricsText.Part;
import dev.odradek.broker.partition.metrics.PartitionSources;
import dev.odradek.wire.TopicPartition;
import java.io.OutputStream;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/// Renders a Prometheus scrape with twelve series per partition, as a broker has. The goal is 200
/// ms for 40,000 partitions.
@State(Scope.Thread)
@SuppressWarnings("NullAway.Init") // prepare() initializes the fields
public class ScrapeBenchmark extends PartBenchmark {
    private static final int PARTITIONS_PER_TOPIC = 40;
    private static final int SERIES_PER_PARTITION = 12;
    private static final Set<Part> PARTS = EnumSet.of(Part.STRIMZI);

    @Param({"1000", "40000"})
    public int partitions;

    private long offset = 1_000_000;
    private MetricsText text;

    @Setup
    public void prepare() {
        var metrics = new Metrics();
        List<TopicPartition> all =
                IntStream.range(0, partitions)
                        .mapToObj(i ->
                                new TopicPartition(
                                        TOPICS[i / PARTITIONS_PER_TOPIC], i % PARTITIONS_PER_TOPIC))
                        .toList();
        var sources = new PartitionSources<TopicPartition>(() -> all, id -> id, id -> id);
        for (int i = 0; i < SERIES_PER_PARTITION; i++) {
            metrics.addAll(
                    "kafka.log:type=Log,name=Figure" + i + ",topic=*,partition=*",
                    sources.source(id -> offset + id.partition()));
        }
        text = new MetricsText(metrics, null, null);
    }

    private static final String[] TOPICS = new String[1000];

    static {
        for (int i = 0; i < TOPICS.length; i++) {
            TOPICS[i] = "department-" + i % 37 + ".orders-" + i;
        }
    }

    @Benchmark
    public long odradek() {
        offset++;
        text.write(PARTS, OutputStream.nullOutputStream());
        return offset;
    }
}
