package dev.odradek.compat.abuse;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// A stock producer that sends records at a steady rate, one per request with acks=all, and a stock
/// group consumer that reads them.
///
/// Latency is measured from when a record was due, not from when it was sent, so a stall counts
/// against every record that it delays.
public final class PacedClient implements AutoCloseable {
    private static final int RECORD_BYTES = 100;
    private static final int RECORDS_MAX = 100_000;
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(60);

    private final String bootstrap;
    private final String topic;
    private final Map<String, String> security;
    private final long periodNanos;
    private final AtomicLongArray due = new AtomicLongArray(RECORDS_MAX);
    private final AtomicLongArray acknowledged = new AtomicLongArray(RECORDS_MAX);
    private final AtomicLongArray consumed = new AtomicLongArray(RECORDS_MAX);
    private final Thread producing;
    private final Thread consuming;
    private volatile int sent;
    private volatile boolean stopping;

    /// Starts the producer and the consumer.
    public PacedClient(String bootstrap, String topic, int recordsPerSecond) {
        this(bootstrap, topic, recordsPerSecond, Map.of());
    }

    /// Starts the producer and the consumer.
    ///
    /// @param security the security settings of both clients
    public PacedClient(
            String bootstrap, String topic, int recordsPerSecond, Map<String, String> security) {
        this.bootstrap = bootstrap;
        this.security = Map.copyOf(security);
        this.topic = topic;
        this.periodNanos = Duration.ofSeconds(1).toNanos() / recordsPerSecond;
        this.producing = Thread.ofPlatform().daemon().name("paced-producer").start(this::produce);
        this.consuming = Thread.ofPlatform().daemon().name("paced-consumer").start(this::consume);
    }

    /// Returns the number of records that were due so far.
    public int sent() {
        return sent;
    }

    /// Waits until `count` records were due.
    public void awaitSent(int count) {
        long deadline = System.nanoTime() + SEND_TIMEOUT.toNanos();
        while (sent < count) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("only " + sent + " of " + count + " records were sent");
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    /// Stops sending and waits for the records in flight.
    public void stop() {
        stopping = true;
        try {
            producing.join(DRAIN_TIMEOUT);
            consuming.join(DRAIN_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns the acknowledgment latencies of records `from` to `to`.
    public Latencies toAcknowledge(int from, int to) {
        return latencies(acknowledged, from, to);
    }

    /// Returns the end-to-end latencies of records `from` to `to`.
    public Latencies toConsume(int from, int to) {
        return latencies(consumed, from, to);
    }

    @Override
    public void close() {
        stop();
    }

    private Latencies latencies(AtomicLongArray ends, int from, int to) {
        long[] nanos = new long[to - from];
        Arrays.setAll(
                nanos,
                i ->
                        ends.get(from + i) == 0
                                ? Long.MAX_VALUE
                                : ends.get(from + i) - due.get(from + i));
        return new Latencies(nanos);
    }

    private void produce() {
        var settings = new HashMap<String, Object>(security);
        settings.put("bootstrap.servers", bootstrap);
        settings.put("acks", "all");
        settings.put("linger.ms", "0");
        try (var producer =
                new KafkaProducer<byte[], byte[]>(
                        settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.partitionsFor(topic);
            long next = System.nanoTime();
            while (!stopping && sent < RECORDS_MAX) {
                int number = sent;
                due.set(number, next);
                sent = number + 1;
                byte[] value = new byte[RECORD_BYTES];
                ByteBuffer.wrap(value).putInt(number);
                var unused =
                        producer.send(
                                new ProducerRecord<>(topic, value),
                                (_, error) -> {
                                    if (error == null) {
                                        acknowledged.set(number, System.nanoTime());
                                    }
                                });
                next += periodNanos;
                awaitUntil(next);
            }
        }
    }

    private void consume() {
        var settings = new HashMap<String, Object>(security);
        settings.put("bootstrap.servers", bootstrap);
        settings.put("group.id", "paced");
        settings.put("auto.offset.reset", "earliest");
        try (var consumer =
                new KafkaConsumer<byte[], byte[]>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            int read = 0;
            long giveUp = Long.MAX_VALUE;
            while ((!stopping || read < sent) && System.nanoTime() < giveUp) {
                for (ConsumerRecord<byte[], byte[]> entry : consumer.poll(Duration.ofMillis(200))) {
                    consumed.set(ByteBuffer.wrap(entry.value()).getInt(), System.nanoTime());
                    read++;
                }
                if (stopping && giveUp == Long.MAX_VALUE) {
                    giveUp = System.nanoTime() + DRAIN_TIMEOUT.toNanos();
                }
            }
        }
    }

    private void awaitUntil(long nanoTime) {
        long left = nanoTime - System.nanoTime();
        while (left > 0 && !stopping) {
            LockSupport.parkNanos(left);
            left = nanoTime - System.nanoTime();
        }
    }
}
