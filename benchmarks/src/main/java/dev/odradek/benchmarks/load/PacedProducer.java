package dev.odradek.benchmarks.load;

import dev.odradek.wire.compress.Compression;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// A Java producer that sends at a steady rate, in one burst per millisecond. Each value starts
/// with the time at which it was due.
public final class PacedProducer implements AutoCloseable {
    private static final int DISTINCT_VALUES = 256;
    private static final long BURST_NANOS = 1_000_000;

    private final String topic;
    private final Records records;
    private final List<byte[]> values;
    private final KafkaProducer<byte[], byte[]> producer;
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    private final Recorder latencies = new Recorder(3);
    private long sent;

    /// @param keys the number of distinct keys, which spread the records over all partitions; with
    ///   0, the producer fills one batch at a time
    public record Records(int valueBytes, int keys, Compression compression) {}

    public PacedProducer(Map<String, String> settings, String topic, Records records) {
        this.topic = topic;
        this.records = records;
        var random = new Random(1);
        var shape =
                new RecordShape(
                        records.valueBytes, 1, records.compression, RecordShape.Values.JSON);
        this.values = Stream.generate(() -> shape.value(random)).limit(DISTINCT_VALUES).toList();
        Map<String, Object> all = new HashMap<>(settings);
        all.put("compression.type", records.compression.configName());
        this.producer =
                new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /// Returns the `System.nanoTime()` at which the record with this value was due.
    static long dueNanos(byte[] value) {
        return ByteBuffer.wrap(value).getLong();
    }

    /// Takes longer than `length` if the producer cannot keep up.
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
        byte[] key =
                records.keys == 0
                        ? null
                        : ByteBuffer.allocate(Long.BYTES).putLong(sent % records.keys).array();
        var _ =
                producer.send(
                        new ProducerRecord<>(topic, key, value),
                        (_, failed) -> {
                            failure.compareAndSet(null, failed);
                            latencies.recordValue(System.nanoTime() - dueNanos);
                        });
        sent++;
    }

    /// Waits until all records are acknowledged.
    ///
    /// @return the number of records since the start
    /// @throws IllegalStateException if one has failed
    public long flush() {
        producer.flush();
        if (failure.get() instanceof Exception failed) {
            throw new IllegalStateException("the Java producer failed: " + failed, failed);
        }
        return sent;
    }

    /// Returns the nanoseconds from when each record was due until its acknowledgement, since the
    /// last call.
    Histogram takeLatencies() {
        return latencies.getIntervalHistogram();
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
