package dev.odradek.benchmarks.load;

import dev.odradek.wire.compress.Compression;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// A Java producer and one Java consumer for each group, with their default settings. The producer
/// is therefore idempotent and uses `acks=all`, and the consumers commit their offsets.
///
/// Each value starts with the time at which it was due, from which its end-to-end latency counts.
public final class StockTraffic implements AutoCloseable {
    private static final int DISTINCT_VALUES = 256;
    private static final long BURST_NANOS = 1_000_000;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(2);

    private final String topic;
    private final Records records;
    private final List<byte[]> values;
    private final KafkaProducer<byte[], byte[]> producer;
    private final List<Thread> consumers = new ArrayList<>();
    private final Recorder latencies = new Recorder(3);
    private final AtomicLong consumed = new AtomicLong();
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    private volatile boolean isClosed;
    private long sent;

    /// @param isKeyed whether each record has a key of its own, which spreads the records over all
    ///   partitions; otherwise the producer fills one batch at a time
    public record Records(int valueBytes, boolean isKeyed, Compression compression) {}

    /// @param connection the settings with which the clients reach the cluster
    public StockTraffic(Map<String, String> connection, String topic, Records records, int groups) {
        this.topic = topic;
        this.records = records;
        var random = new Random(1);
        var shape =
                new RecordShape(
                        records.valueBytes, 1, records.compression, RecordShape.Values.JSON);
        this.values = Stream.generate(() -> shape.value(random)).limit(DISTINCT_VALUES).toList();
        this.producer =
                new KafkaProducer<>(
                        with(
                                connection,
                                Map.of("compression.type", records.compression.configName())),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
        for (int group = 0; group < groups; group++) {
            var settings =
                    with(
                            connection,
                            Map.of(
                                    "group.id",
                                    topic + "-" + group,
                                    "auto.offset.reset",
                                    "earliest"));
            consumers.add(
                    Thread.ofPlatform().name("stock-consumer").start(() -> consume(settings)));
        }
    }

    private static Map<String, Object> with(
            Map<String, String> connection, Map<String, String> own) {
        Map<String, Object> settings = new HashMap<>(connection);
        settings.putAll(own);
        return settings;
    }

    /// Sends at a steady rate, in one burst per millisecond. Takes longer than `length` if the
    /// producer cannot keep up.
    ///
    /// @return the number of records
    public long send(double perSecond, Duration length) {
        long start = System.nanoTime();
        long count = Math.round(perSecond * length.toNanos() / 1e9);
        for (long i = 0; i < count; i++) {
            long due = start + (long) (i * 1e9 / perSecond) / BURST_NANOS * BURST_NANOS;
            for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            send(due);
        }
        return count;
    }

    private void send(long dueNanos) {
        byte[] value = values.get((int) (sent % DISTINCT_VALUES)).clone();
        ByteBuffer.wrap(value).putLong(dueNanos);
        byte[] key = records.isKeyed ? ByteBuffer.allocate(Long.BYTES).putLong(sent).array() : null;
        var _ =
                producer.send(
                        new ProducerRecord<>(topic, key, value), (_, failed) -> onResult(failed));
        sent++;
    }

    private void onResult(@Nullable Exception failed) {
        if (failed != null) {
            failure.compareAndSet(null, failed);
        }
    }

    private void consume(Map<String, Object> settings) {
        try (var consumer =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (!isClosed) {
                var received = consumer.poll(POLL);
                long now = System.nanoTime();
                received.forEach(each ->
                        latencies.recordValue(now - ByteBuffer.wrap(each.value()).getLong()));
                consumed.addAndGet(received.count());
            }
        } catch (RuntimeException e) {
            onResult(e);
        }
    }

    /// Waits until every group has received every record.
    ///
    /// @return the end-to-end latencies since the last call, in nanoseconds
    /// @throws IllegalStateException if a client has failed, or records are missing or repeated
    public Histogram drain() {
        long expected = sent * consumers.size();
        long deadline = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
        while (consumed.get() < expected && failure.get() == null && System.nanoTime() < deadline) {
            LockSupport.parkNanos(BURST_NANOS);
        }
        if (failure.get() instanceof Exception failed) {
            throw new IllegalStateException("a Java client failed: " + failed, failed);
        }
        if (consumed.get() != expected) {
            throw new IllegalStateException(
                    "the consumers received %d records instead of %d"
                            .formatted(consumed.get(), expected));
        }
        return latencies.getIntervalHistogram();
    }

    @Override
    public void close() {
        isClosed = true;
        producer.close(Duration.ZERO);
        try {
            for (Thread consumer : consumers) {
                consumer.join(DRAIN_TIMEOUT);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
