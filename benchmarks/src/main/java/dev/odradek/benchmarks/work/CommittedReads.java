package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A `read_committed` Java consumer repeatedly reads a topic that was written in transactions, some
/// of which were aborted.
///
/// @param records the number of records per transaction
public record CommittedReads(String name, int records) implements Workload {
    private static final int TRANSACTIONS = 1000;
    private static final int ABORTED_EVERY = 10;
    private static final int VALUE_BYTES = 1024;
    private static final Duration POLL = Duration.ofSeconds(1);

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic topic = broker.createForLoad(name, 1);
        var partition = new TopicPartition(topic.name(), 0);
        try (var producer = Transactions.producer(broker, name);
                var consumer = consumer(broker, name, Integer.MAX_VALUE)) {
            write(producer, topic, TRANSACTIONS, records, VALUE_BYTES);
            consumer.assign(List.of(partition));
            read(consumer, partition, Transactions.warmUp(broker));
            ProcessorTime before = broker.cpuTime();
            long start = System.nanoTime();
            long read = read(consumer, partition, broker.pace().measured());
            double seconds = (System.nanoTime() - start) / 1e9;
            double megabytes = (double) read * VALUE_BYTES / 1e6;
            broker.recordFigure(
                    name, "rate", "read", FigureUnit.MB_PER_SECOND, megabytes / seconds);
            CommonFigures.perGigabyte(
                    broker, name, "broker CPU", broker.cpuTime().minus(before), megabytes / 1e3);
        }
        broker.delete(topic);
    }

    /// @param polled the value of `max.poll.records`
    static KafkaConsumer<byte[], byte[]> consumer(MeasuredBroker broker, String group, int polled) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        broker.node().bootstrap(),
                        "group.id",
                        group,
                        "isolation.level",
                        "read_committed",
                        "enable.auto.commit",
                        "false",
                        "max.poll.records",
                        polled),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    /// Fills a topic with transactions. Every tenth transaction is aborted after its records are
    /// written.
    static void write(
            KafkaProducer<byte[], byte[]> producer,
            Topic topic,
            int transactions,
            int records,
            int valueBytes) {
        byte[] value = new byte[valueBytes];
        for (int transaction = 1; transaction <= transactions; transaction++) {
            producer.beginTransaction();
            for (int record = 0; record < records; record++) {
                var _ = producer.send(new ProducerRecord<>(topic.name(), value));
            }
            if (transaction % ABORTED_EVERY == 0) {
                producer.flush();
                producer.abortTransaction();
            } else {
                producer.commitTransaction();
            }
        }
    }

    /// @return the number of records consumed
    private static long read(
            KafkaConsumer<byte[], byte[]> consumer, TopicPartition partition, Duration length) {
        long end = System.nanoTime() + length.toNanos();
        long last = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
        long read = 0;
        consumer.seekToBeginning(List.of(partition));
        while (System.nanoTime() < end) {
            read += consumer.poll(POLL).count();
            if (consumer.position(partition) >= last) {
                consumer.seekToBeginning(List.of(partition));
            }
        }
        return read;
    }
}
