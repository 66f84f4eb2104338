package dev.odradek.benchmarks.load;

import dev.odradek.benchmarks.load.PacedProducer.Records;
import dev.odradek.compat.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// A [PacedProducer], and one Java consumer for each group. With their default settings, the
/// producer is idempotent and uses `acks=all`, and the consumers commit their offsets.
public final class StockTraffic implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(2);

    private final PacedProducer producer;
    private final List<Thread> consumers = new ArrayList<>();
    private final Recorder latencies = new Recorder(3);
    private final AtomicLong consumed = new AtomicLong();
    private volatile @Nullable RuntimeException failure;
    private volatile boolean isClosed;

    /// The nanoseconds from when each record was due.
    public record Latencies(Histogram acknowledged, Histogram consumed) {}

    /// @param settings those of all clients, which include how to reach the cluster
    public StockTraffic(Map<String, String> settings, String topic, Records records, int groups) {
        this.producer = new PacedProducer(settings, topic, records);
        for (int group = 0; group < groups; group++) {
            Map<String, Object> own = new HashMap<>(settings);
            own.put("group.id", topic + "-" + group);
            own.put("auto.offset.reset", "earliest");
            consumers.add(
                    Thread.ofPlatform().name("stock-consumer").start(() -> consume(own, topic)));
        }
    }

    /// See [PacedProducer#send].
    public long send(double perSecond, Duration length) {
        return producer.send(perSecond, length);
    }

    /// See [PacedProducer#flush].
    public long acknowledged() {
        return producer.flush();
    }

    private void consume(Map<String, Object> settings, String topic) {
        try (var consumer =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (!isClosed) {
                var received = consumer.poll(POLL);
                long now = System.nanoTime();
                received.forEach(
                        each -> latencies.recordValue(now - PacedProducer.dueNanos(each.value())));
                consumed.addAndGet(received.count());
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    /// Waits until every group has received every record.
    ///
    /// @return the latencies since the last call
    /// @throws IllegalStateException if a client has failed, or records are missing or repeated
    public Latencies drain() {
        long expected = producer.flush() * consumers.size();
        var _ =
                Await.within(DRAIN_TIMEOUT)
                        .everyMs(1)
                        .settled(
                                "all records are consumed",
                                consumed::get,
                                count -> count >= expected || failure != null);
        if (failure instanceof RuntimeException failed) {
            throw new IllegalStateException("a Java consumer failed: " + failed, failed);
        }
        if (consumed.get() != expected) {
            throw new IllegalStateException(
                    "the consumers received %d records instead of %d"
                            .formatted(consumed.get(), expected));
        }
        return new Latencies(producer.takeLatencies(), latencies.getIntervalHistogram());
    }

    @Override
    public void close() {
        isClosed = true;
        producer.close();
        try {
            for (Thread consumer : consumers) {
                consumer.join(DRAIN_TIMEOUT);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
