package dev.odradek.compat.clients.programs;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// Copies records between topics in transactions that also commit the consumer's offsets. Each
/// batch is first aborted, then written again and committed.
///
/// Takes `bootstrap.servers`, `from`, `to`, `partitions`, `count` and `timeout.ms`. Returns the
/// number of records copied, which is at least `count`. When run as a process, it prints that
/// number and halts in the middle of the next transaction without notifying the broker.
public final class Copy implements Function<Properties, Map<String, String>> {
    private static final int RECORDS_PER_TRANSACTION = 500;

    private final boolean endsInTransaction;

    /// Creates a copier that returns normally.
    public Copy() {
        this(false);
    }

    private Copy(boolean endsInTransaction) {
        this.endsInTransaction = endsInTransaction;
    }

    /// Takes the task from the system properties.
    public static void main(String[] arguments) {
        new Copy(true).apply(System.getProperties());
    }

    @Override
    public Map<String, String> apply(Properties task) {
        long count = Long.parseLong(task.getProperty("count"));
        long deadline =
                System.nanoTime() + 1_000_000 * Long.parseLong(task.getProperty("timeout.ms"));
        List<TopicPartition> partitions = new ArrayList<>();
        for (int n = 0; n < Integer.parseInt(task.getProperty("partitions")); n++) {
            partitions.add(new TopicPartition(task.getProperty("from"), n));
        }
        long copied = 0;
        try (var producer =
                        new KafkaProducer<byte[], byte[]>(
                                producerSettings(task),
                                new ByteArraySerializer(),
                                new ByteArraySerializer());
                var consumer =
                        new KafkaConsumer<byte[], byte[]>(
                                consumerSettings(task),
                                new ByteArrayDeserializer(),
                                new ByteArrayDeserializer())) {
            producer.initTransactions();
            consumer.assign(partitions);
            while (copied < count || endsInTransaction) {
                if (System.nanoTime() > deadline) {
                    throw new IllegalStateException(
                            "Timed out after copying " + copied + " of " + count + " records");
                }
                ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(500));
                if (records.isEmpty()) {
                    continue;
                }
                write(producer, consumer, records, task.getProperty("to"));
                if (copied >= count) {
                    producer.flush();
                    System.out.println(copied);
                    Runtime.getRuntime().halt(0);
                }
                producer.abortTransaction();
                write(producer, consumer, records, task.getProperty("to"));
                producer.commitTransaction();
                copied += records.count();
            }
        }
        return Map.of("copied", Long.toString(copied));
    }

    private static void write(
            KafkaProducer<byte[], byte[]> producer,
            KafkaConsumer<byte[], byte[]> consumer,
            ConsumerRecords<byte[], byte[]> records,
            String to) {
        producer.beginTransaction();
        Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
        for (ConsumerRecord<byte[], byte[]> entry : records) {
            var unused = producer.send(copyOf(entry, to));
            next.put(
                    new TopicPartition(entry.topic(), entry.partition()),
                    new OffsetAndMetadata(entry.offset() + 1));
        }
        sendOffsets(producer, consumer, next, to);
    }

    private static void sendOffsets(
            KafkaProducer<byte[], byte[]> producer,
            KafkaConsumer<byte[], byte[]> consumer,
            Map<TopicPartition, OffsetAndMetadata> next,
            String group) {
        try {
            producer.sendOffsetsToTransaction(next, consumer.groupMetadata());
        } catch (NoSuchMethodError _) {
            // Releases before 2.5 take only the group ID.
            try {
                KafkaProducer.class
                        .getMethod("sendOffsetsToTransaction", Map.class, String.class)
                        .invoke(producer, next, group);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Failed to add the offsets to the transaction", e);
            }
        }
    }

    private static ProducerRecord<byte[], byte[]> copyOf(
            ConsumerRecord<byte[], byte[]> entry, String to) {
        byte @Nullable [] key = entry.key();
        return new ProducerRecord<>(to, entry.partition(), key, entry.value());
    }

    private static Properties producerSettings(Properties task) {
        var settings = new Properties();
        settings.setProperty("bootstrap.servers", task.getProperty("bootstrap.servers"));
        settings.setProperty("transactional.id", task.getProperty("to"));
        return settings;
    }

    private static Properties consumerSettings(Properties task) {
        var settings = new Properties();
        settings.setProperty("bootstrap.servers", task.getProperty("bootstrap.servers"));
        settings.setProperty("group.id", task.getProperty("to"));
        settings.setProperty("isolation.level", "read_committed");
        settings.setProperty("auto.offset.reset", "earliest");
        settings.setProperty("enable.auto.commit", "false");
        settings.setProperty("max.poll.records", Integer.toString(RECORDS_PER_TRANSACTION));
        return settings;
    }
}
