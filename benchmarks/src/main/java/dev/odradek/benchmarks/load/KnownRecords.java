package dev.odradek.benchmarks.load;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.wire.compress.Compression;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// Writes JSON records whose values follow from their partitions and offsets, and verifies a copy.
///
/// Pre-encoded requests would distort a copier's cost: their batches have no producer ID to
/// rewrite, and they repeat, so merging them would compress them to almost nothing.
public final class KnownRecords {
    private static final RecordShape SHAPE =
            new RecordShape(1000, 64, Compression.ZSTD, RecordShape.Values.JSON);
    private static final int DISTINCT_VALUES = 10_007;

    private final Topic topic;
    private final List<byte[]> values;
    private long endOffset;

    /// @param topic an empty topic
    public KnownRecords(Topic topic) {
        this.topic = topic;
        var random = new Random(1);
        this.values = Stream.generate(() -> SHAPE.value(random)).limit(DISTINCT_VALUES).toList();
    }

    /// Returns the number of records sent to each partition.
    public long endOffset() {
        return endOffset;
    }

    /// Sends about this many batches to each partition, with an idempotent Java producer.
    public void write(Clients cluster, long batches) {
        try (var producer =
                cluster.with("compression.type", SHAPE.compression().configName()).producer()) {
            for (long batch = 0; batch < batches; batch++) {
                for (int partition = 0; partition < topic.partitions(); partition++) {
                    for (int i = 0; i < SHAPE.recordsPerBatch(); i++) {
                        byte[] value = value(partition, endOffset + i);
                        var _ =
                                producer.send(
                                        new ProducerRecord<>(topic.name(), partition, null, value));
                    }
                }
                endOffset += SHAPE.recordsPerBatch();
            }
        }
    }

    /// @throws AssertionError if a record is missing or differs
    public void verify(Clients cluster) {
        List<TopicPartition> partitions =
                IntStream.range(0, topic.partitions())
                        .mapToObj(index -> new TopicPartition(topic.name(), index))
                        .toList();
        var next = new long[topic.partitions()];
        try (var consumer = cluster.with("auto.offset.reset", "earliest").consumer()) {
            consumer.assign(partitions);
            Await.within(Duration.ofMinutes(2))
                    .repeatUntil(
                            "all records of topic " + topic.name(),
                            () -> Arrays.stream(next).allMatch(offset -> offset == endOffset),
                            () ->
                                    consumer.poll(Duration.ofSeconds(1))
                                            .forEach(each ->
                                                    verify(each, next[each.partition()]++)));
        }
    }

    private void verify(ConsumerRecord<byte[], byte[]> found, long offset) {
        if (found.offset() != offset
                || !Arrays.equals(found.value(), value(found.partition(), offset))) {
            throw new AssertionError(
                    "the record at offset %d of %s-%d is missing or differs"
                            .formatted(offset, topic.name(), found.partition()));
        }
    }

    private byte[] value(int partition, long offset) {
        return values.get((int) ((partition + offset) % DISTINCT_VALUES));
    }
}
