package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.PacedProducer;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Measures what a node that has just started spends to take a gigabyte from a Java producer, and
/// then to serve it three times to a Java consumer, including JIT compilation. Further passes show
/// what that consumer costs on a warm node.
public record FirstGigabyte(
        String name, PacedProducer.Records records, int perSecond, int partitions)
        implements Workload {
    private static final int COLD_PASSES = 3;
    private static final int WARM_PASSES = 4;
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(30);

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(name, partitions);
        ProcessorTime before = broker.cpuTime();
        long count = produce(broker);
        double gigabytes = count * records.valueBytes() / 1e9;
        consume(broker, topic, count, COLD_PASSES);
        ProcessorTime cold = broker.cpuTime().minus(before);
        FigureUnit unit = FigureUnit.CPU_SECONDS_PER_GB;
        broker.recordFigure(name, "cpu", "CPU, including JIT", unit, cold.total() / gigabytes);
        broker.recordDetail(
                name, "jit", "of which JIT compilation", unit, cold.compilers() / gigabytes);

        consume(broker, topic, count, WARM_PASSES);
        before = broker.cpuTime();
        consume(broker, topic, count, WARM_PASSES);
        double warm = broker.cpuTime().minus(before).work() / (WARM_PASSES * gigabytes);
        broker.recordFigure(name, "warm-cpu", "CPU for a consumer, once warm", unit, warm);
    }

    /// @return the number of records
    private long produce(MeasuredBroker broker) {
        double bytesPerSecond = (double) perSecond * records.valueBytes();
        var length = Duration.ofMillis(broker.pace().scaled(Math.round(1e12 / bytesPerSecond), 1));
        try (var producer = new PacedProducer(broker.clientSettings(), name, records)) {
            long _ = producer.send(perSecond, length);
            return producer.flush();
        }
    }

    private void consume(MeasuredBroker broker, Topic topic, long count, int passes)
            throws MeasurementRejectedException {
        List<TopicPartition> all =
                MeasuredBroker.partitions(topic).stream()
                        .map(partition -> new TopicPartition(name, partition))
                        .toList();
        try (var consumer =
                new KafkaConsumer<>(
                        new HashMap<String, Object>(broker.clientSettings()),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.assign(all);
            for (int pass = 0; pass < passes; pass++) {
                consumer.seekToBeginning(all);
                for (long left = count; left > 0; ) {
                    int received = consumer.poll(POLL_TIMEOUT).count();
                    if (received == 0) {
                        throw new MeasurementRejectedException(
                                "the consumer misses %d of %d records".formatted(left, count));
                    }
                    left -= received;
                }
            }
        }
    }
}
