package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.ProcessorTime;
import java.time.Duration;
import java.util.HashMap;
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

/// A Java producer (idempotent, acks=all) and a Java consumer at the log end, as a cross-check of
/// the raw-socket results. Request sizes are fixed: with the defaults, a faster broker receives
/// more and smaller requests for the same records, and so appears more expensive.
///
/// @param megabytesPerSecond the rate of record values
/// @param clientSettings additional client settings, such as those for another listener
public record StockClients(
        String name, double megabytesPerSecond, Map<String, String> clientSettings)
        implements Workload {
    private static final int PARTITIONS = 4;
    private static final String REQUEST_BYTES = Integer.toString(64 * 1024);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(name, PARTITIONS);
        var acknowledged = new AtomicLong();
        var consumed = new AtomicLong();
        var failure = new AtomicReference<@Nullable Exception>();
        var stop = new AtomicLong(Long.MAX_VALUE);
        var reader =
                Thread.ofPlatform()
                        .name("stock-consumer")
                        .start(() -> consume(broker, topic, consumed, stop, failure));
        ProcessorTime before;
        ProcessorTime after;
        long records;
        try (var producer =
                new KafkaProducer<>(
                        settings(broker, Map.of("linger.ms", "100", "batch.size", REQUEST_BYTES)),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            var pace = new PacedProducer(producer, topic, acknowledged, failure);
            Settling.settle(
                    broker,
                    name,
                    length -> {
                        long earlier = acknowledged.get();
                        pace.send(megabytesPerSecond, length);
                        return acknowledged.get() - earlier;
                    });
            before = broker.process().cpuTime();
            long first = acknowledged.get();
            pace.send(megabytesPerSecond, broker.pace().measured());
            after = broker.process().cpuTime();
            records = acknowledged.get() - first;
            producer.flush();
        } finally {
            stop.set(acknowledged.get());
        }
        try {
            reader.join(TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Exception failed = failure.get();
        if (failed != null) {
            throw new MeasurementRejectedException("a Java client failed: " + failed);
        }
        if (consumed.get() != acknowledged.get()) {
            throw new MeasurementRejectedException(
                    "%d records were acknowledged, but %d were consumed"
                            .formatted(acknowledged.get(), consumed.get()));
        }
        double offered = megabytesPerSecond * 1e6 * broker.pace().measured().toMillis() / 1e3;
        if (records * (double) PacedProducer.VALUE_BYTES < 0.9 * offered) {
            throw new MeasurementRejectedException(
                    "the Java producer did not keep up with its schedule");
        }
        CommonFigures.perGigabyte(
                broker,
                name,
                "broker CPU, produced and consumed",
                after.minus(before),
                records * PacedProducer.VALUE_BYTES / 1e9);
        broker.checkRecords(topic, acknowledged.get());
        broker.delete(topic);
    }

    private Map<String, Object> settings(MeasuredBroker broker, Map<String, String> own) {
        Map<String, Object> settings = new HashMap<>(own);
        settings.put("bootstrap.servers", broker.node().bootstrap());
        settings.putAll(clientSettings);
        return settings;
    }

    private void consume(
            MeasuredBroker broker,
            Topic topic,
            AtomicLong consumed,
            AtomicLong until,
            AtomicReference<@Nullable Exception> failure) {
        try (var consumer =
                new KafkaConsumer<>(
                        settings(
                                broker,
                                Map.of(
                                        "auto.offset.reset",
                                        "earliest",
                                        "fetch.min.bytes",
                                        REQUEST_BYTES,
                                        "enable.auto.commit",
                                        "false")),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            List<TopicPartition> partitions =
                    MeasuredBroker.partitions(topic).stream()
                            .map(partition -> new TopicPartition(topic.name(), partition))
                            .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long deadline = Long.MAX_VALUE;
            while (consumed.get() < until.get() && System.nanoTime() < deadline) {
                consumed.addAndGet(consumer.poll(POLL).count());
                if (until.get() != Long.MAX_VALUE && deadline == Long.MAX_VALUE) {
                    deadline = System.nanoTime() + TIMEOUT.toNanos() / 2;
                }
            }
        } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }
}
