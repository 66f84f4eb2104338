package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.measure.ProcessorTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// A consume-transform-produce loop, as in a stream processor: a `read_committed` Java consumer
/// reads records, and a Java producer writes them to another topic and commits the offsets in the
/// same transaction. The input was written in transactions, some of which were aborted, and is read
/// repeatedly.
///
/// @param records the maximum number of records per transaction
public record TransactionalCopy(String name, int records) implements Workload {
    private static final int INPUT_TRANSACTIONS = 500;
    private static final int VALUE_BYTES = 100;
    private static final Duration POLL = Duration.ofSeconds(1);

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        Topic input = broker.createForLoad(name + "-input", 1);
        Topic output = broker.create(name, 1);
        var from = new TopicPartition(input.name(), 0);
        try (var producer = Transactions.producer(broker, name);
                var consumer = CommittedReads.consumer(broker, name, records)) {
            CommittedReads.write(producer, input, INPUT_TRANSACTIONS, records, VALUE_BYTES);
            consumer.assign(List.of(from));
            copy(consumer, producer, from, output, Transactions.warmUp(broker));
            ProcessorTime before = broker.cpuTime();
            long start = System.nanoTime();
            Histogram nanos = copy(consumer, producer, from, output, broker.pace().measured());
            Transactions.recordFigures(broker, name, nanos, start, broker.cpuTime().minus(before));
        } catch (RuntimeException e) {
            throw new MeasurementRejectedException("a transaction failed: " + e);
        }
        broker.delete(input);
        broker.delete(output);
    }

    /// @return the duration of each transaction, including the poll
    private static Histogram copy(
            KafkaConsumer<byte[], byte[]> consumer,
            KafkaProducer<byte[], byte[]> producer,
            TopicPartition from,
            Topic to,
            Duration length) {
        var nanos = new Histogram(3);
        long end = System.nanoTime() + length.toNanos();
        long last = consumer.endOffsets(List.of(from)).getOrDefault(from, 0L);
        consumer.seekToBeginning(List.of(from));
        for (long start = System.nanoTime(); start < end; ) {
            ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL);
            if (!polled.isEmpty()) {
                producer.beginTransaction();
                for (ConsumerRecord<byte[], byte[]> record : polled) {
                    var _ = producer.send(new ProducerRecord<>(to.name(), record.value()));
                }
                Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
                offsets.put(from, new OffsetAndMetadata(consumer.position(from)));
                producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
                producer.commitTransaction();
                long now = System.nanoTime();
                nanos.recordValue(now - start);
                start = now;
            }
            if (consumer.position(from) >= last) {
                consumer.seekToBeginning(List.of(from));
                start = System.nanoTime();
            }
        }
        return nanos;
    }
}
