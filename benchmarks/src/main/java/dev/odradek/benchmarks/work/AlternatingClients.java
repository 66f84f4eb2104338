package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// A Java producer and consumer for one broker. They run in short bursts, alternating with the
/// clients of other brokers, so that changes in the machine's speed affect all brokers equally.
final class AlternatingClients implements AutoCloseable {
    private static final int PARTITIONS = 4;
    private static final String REQUEST_BYTES = Integer.toString(64 * 1024);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

    private final MeasuredBroker broker;
    private final Topic topic;
    private final KafkaProducer<byte[], byte[]> producer;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final PacedProducer paced;
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    private long consumed;

    /// @param name the name of the topic to create
    AlternatingClients(MeasuredBroker broker, String name) {
        this.broker = broker;
        topic = broker.createForLoad(name, PARTITIONS);
        String bootstrap = broker.node().bootstrap();
        producer =
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap,
                                "linger.ms",
                                "100",
                                "batch.size",
                                REQUEST_BYTES),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
        paced = new PacedProducer(producer, topic, acknowledged, failure);
        consumer =
                new KafkaConsumer<>(
                        Map.of("bootstrap.servers", bootstrap, "enable.auto.commit", "false"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer());
        List<TopicPartition> partitions =
                MeasuredBroker.partitions(topic).stream()
                        .map(partition -> new TopicPartition(topic.name(), partition))
                        .toList();
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
    }

    /// Produces at a steady rate, then consumes all produced records.
    void runBurst(double megabytesPerSecond, Duration length) throws MeasurementRejectedException {
        paced.send(megabytesPerSecond, length);
        producer.flush();
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (consumed < acknowledged.get()) {
            consumed += consumer.poll(POLL).count();
            if (System.nanoTime() > deadline) {
                throw new MeasurementRejectedException(
                        "%d records were acknowledged, but only %d were consumed"
                                .formatted(acknowledged.get(), consumed));
            }
        }
        Exception failed = failure.get();
        if (failed != null) {
            throw new MeasurementRejectedException("a Java client failed: " + failed);
        }
    }

    /// Returns the gigabytes produced and consumed so far.
    double gigabytes() {
        return consumed * PacedProducer.VALUE_BYTES / 1e9;
    }

    @Override
    public void close() {
        producer.close();
        consumer.close();
        broker.delete(topic);
    }
}
