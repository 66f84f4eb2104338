package dev.odradek.compat.scale;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// Stock clients that run the same application concurrently, one instance for each partition.
final class ClientFleet implements AutoCloseable {
    private static final byte[] VALUE = compressible(16_000);

    private final List<Round> applications = new ArrayList<>();
    private final List<Runnable> closers = new ArrayList<>();

    /// One operation of an application.
    interface Round {
        void run() throws Exception;
    }

    interface Application {
        Round open(ClientFleet fleet, Clients clients, TopicPartition partition);
    }

    void add(Application application, Clients clients, TopicPartition partition) {
        applications.add(application.open(this, clients, partition));
    }

    Round produceAndConsume(Clients clients, TopicPartition partition) {
        var producer = producer(clients);
        var consumer = consumer(clients);
        consumer.assign(List.of(partition));
        return () -> {
            producer.send(record(partition)).get();
            Await.until(
                    "a record in " + partition,
                    () -> !consumer.poll(Duration.ofSeconds(10)).isEmpty());
        };
    }

    Round commitOffset(Clients clients, TopicPartition partition) {
        var consumer = consumer(clients.with("group.id", keyOf(partition)));
        return () -> consumer.commitSync(Map.of(partition, new OffsetAndMetadata(0)));
    }

    Round commitTransaction(Clients clients, TopicPartition partition) {
        var producer = producer(clients.with("transactional.id", keyOf(partition)));
        producer.initTransactions();
        return () -> {
            producer.beginTransaction();
            producer.send(record(partition)).get();
            producer.commitTransaction();
        };
    }

    void run(int rounds) throws Exception {
        var tasks = new ArrayList<Callable<Round>>();
        for (Round application : applications) {
            tasks.add(() -> {
                for (int round = 0; round < rounds; round++) {
                    application.run();
                }
                return application;
            });
        }
        try (var threads = Executors.newFixedThreadPool(tasks.size())) {
            for (Future<Round> each : threads.invokeAll(tasks)) {
                each.get();
            }
        }
    }

    static ProducerRecord<byte[], byte[]> record(TopicPartition partition) {
        return new ProducerRecord<>(partition.topic(), partition.partition(), null, VALUE);
    }

    /// Consecutive hash codes load the coordinator's shards evenly, as thousands of IDs would.
    private static String keyOf(TopicPartition partition) {
        return "id-" + Character.toString(0x100 + partition.partition());
    }

    private KafkaProducer<byte[], byte[]> producer(Clients clients) {
        var producer = clients.producer();
        closers.add(producer::close);
        return producer;
    }

    private KafkaConsumer<byte[], byte[]> consumer(Clients clients) {
        var consumer =
                clients.with("auto.offset.reset", "earliest")
                        .with("enable.auto.commit", false)
                        .consumer();
        closers.add(consumer::close);
        return consumer;
    }

    private static byte[] compressible(int length) {
        var random = new Random(1);
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) ('a' + random.nextInt(16));
        }
        return bytes;
    }

    /// Closes the clients concurrently, because each consumer waits for its last fetch.
    @Override
    public void close() {
        try (var threads = Executors.newCachedThreadPool()) {
            closers.forEach(threads::execute);
        }
    }
}
