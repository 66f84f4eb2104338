package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.PacedProducer;
import dev.odradek.benchmarks.load.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A Java producer and consumer for one broker. They run in short bursts, alternating with the
/// clients of other brokers, so that changes in the machine's speed affect all brokers equally.
final class AlternatingClients implements AutoCloseable {
    private static final int PARTITIONS = 4;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final long TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

    private final MeasuredBroker broker;
    private final Topic topic;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final PacedProducer producer;
    private long consumed;

    /// @param name the name of the topic to create
    AlternatingClients(MeasuredBroker broker, String name) {
        this.broker = broker;
        topic = broker.createForLoad(name, PARTITIONS);
        String bootstrap = broker.node().bootstrap();
        producer =
                new PacedProducer(StockClients.fixedRequests(broker), name, StockClients.RECORDS);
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
        long _ = producer.send(StockClients.recordsPerSecond(megabytesPerSecond), length);
        long acknowledged = producer.flush();
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (consumed < acknowledged) {
            consumed += consumer.poll(POLL).count();
            if (System.nanoTime() > deadline) {
                throw new MeasurementRejectedException(
                        "%d records were acknowledged, but only %d were consumed"
                                .formatted(acknowledged, consumed));
            }
        }
    }

    /// Returns the gigabytes produced and consumed so far.
    double gigabytes() {
        return consumed * StockClients.RECORDS.valueBytes() / 1e9;
    }

    @Override
    public void close() {
        producer.close();
        consumer.close();
        broker.delete(topic);
    }
}
