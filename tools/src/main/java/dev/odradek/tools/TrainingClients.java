package dev.odradek.tools;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Sends the traffic from which the JVM profiles a node: `TrainingClients <node address>`. Exits
/// with status 1 if a client has failed.
///
/// The profile of a method is complete once it is compiled, so all kinds of traffic run at the same
/// time. A node must compile a method again for each case that the profile lacks.
public final class TrainingClients {
    private static final int BROKERS = 2;
    private static final int PARTITIONS = 4;
    private static final int BACKLOG_POLLS = 50;
    private static final Duration STARTUP_MAX = Duration.ofMinutes(1);
    private static final Duration LENGTH = Duration.ofSeconds(12);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final List<String> TOPICS = List.of("small", "large", "compressed", "committed");
    private static final String UNREPLICATED = "unreplicated";

    private final String address;
    private final long endNanos = System.nanoTime() + LENGTH.toNanos();

    /// The records that a producer sends before it waits for their acknowledgement, and pauses.
    private record Burst(String topic, int records, int valueBytes, long pauseMs) {}

    /// A client that runs until the end of the training.
    private interface Client {
        void run() throws ExecutionException, InterruptedException;

        default Callable<Client> asTask() {
            return () -> {
                run();
                return this;
            };
        }
    }

    private TrainingClients(String address) {
        this.address = address;
    }

    /// @param args the address of a node in a new cluster of two brokers
    @SuppressWarnings("SystemOut") // the output belongs to the build
    public static void main(String[] args) throws InterruptedException {
        int status = 0;
        try {
            createTopics(args[0]);
            new TrainingClients(args[0]).run();
        } catch (ExecutionException | TimeoutException e) {
            System.out.println("A training client failed: " + e);
            status = 1;
        }
        System.exit(status);
    }

    private static void createTopics(String address)
            throws ExecutionException, InterruptedException, TimeoutException {
        var settings = new Properties();
        settings.setProperty("bootstrap.servers", address);
        BrokerWait.await(BROKERS, STARTUP_MAX, settings);
        try (var admin = Admin.create(settings)) {
            List<NewTopic> topics = new ArrayList<>();
            TOPICS.forEach(name -> topics.add(new NewTopic(name, PARTITIONS, (short) BROKERS)));
            topics.add(new NewTopic(UNREPLICATED, 2 * PARTITIONS, (short) 1));
            admin.createTopics(topics).all().get();
        }
    }

    private void run() throws ExecutionException, InterruptedException {
        List<Client> clients =
                List.of(
                        () -> produce(new Burst("small", 3, 100, 2), Map.of("linger.ms", 0)),
                        () -> produce(new Burst("large", 100, 1000, 40), Map.of()),
                        () ->
                                produce(
                                        new Burst("compressed", 20, 300, 20),
                                        Map.of("compression.type", "lz4", "acks", "1")),
                        () ->
                                produce(
                                        new Burst("committed", 3, 100, 10),
                                        Map.of("transactional.id", "training")),
                        () -> produce(new Burst(UNREPLICATED, 200, 1000, 30), Map.of()),
                        this::catchUp,
                        () -> consume("classic", Map.of("auto.commit.interval.ms", 10)),
                        () ->
                                consume(
                                        "consumer",
                                        Map.of(
                                                "isolation.level",
                                                "read_committed",
                                                "fetch.min.bytes",
                                                100_000)));
        try (var threads = Executors.newCachedThreadPool()) {
            for (Future<Client> client :
                    threads.invokeAll(clients.stream().map(Client::asTask).toList())) {
                client.get();
            }
        }
    }

    private void produce(Burst burst, Map<String, Object> own)
            throws ExecutionException, InterruptedException {
        boolean isTransactional = own.containsKey("transactional.id");
        try (var producer =
                new KafkaProducer<>(
                        settings(own), new ByteArraySerializer(), new ByteArraySerializer())) {
            if (isTransactional) {
                producer.initTransactions();
            }
            var random = new Random(1);
            while (isRunning()) {
                if (isTransactional) {
                    producer.beginTransaction();
                }
                send(producer, burst, random);
                if (isTransactional) {
                    producer.commitTransaction();
                }
                Thread.sleep(burst.pauseMs());
            }
        }
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, Burst burst, Random random)
            throws ExecutionException, InterruptedException {
        List<Future<RecordMetadata>> sent =
                Stream.generate(() -> producer.send(record(burst, random)))
                        .limit(burst.records())
                        .toList();
        for (Future<RecordMetadata> each : sent) {
            each.get();
        }
    }

    /// Half of the records have a key.
    private static ProducerRecord<byte[], byte[]> record(Burst burst, Random random) {
        byte[] key = random.nextBoolean() ? new byte[] {(byte) random.nextInt()} : null;
        return new ProducerRecord<>(burst.topic(), key, new byte[burst.valueBytes()]);
    }

    private void consume(String protocol, Map<String, Object> own) {
        Map<String, Object> settings = settings(own);
        settings.put("group.protocol", protocol);
        settings.put("group.id", protocol);
        settings.put("auto.offset.reset", "earliest");
        try (var consumer =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(TOPICS);
            while (isRunning()) {
                consumer.poll(POLL);
            }
        }
    }

    /// Reads a backlog again and again.
    private void catchUp() throws InterruptedException {
        try (var consumer =
                new KafkaConsumer<>(
                        settings(Map.of()),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            List<TopicPartition> partitions =
                    IntStream.range(0, 2 * PARTITIONS)
                            .mapToObj(index -> new TopicPartition(UNREPLICATED, index))
                            .toList();
            consumer.assign(partitions);
            while (isRunning()) {
                consumer.seekToBeginning(partitions);
                for (int polls = 0; polls < BACKLOG_POLLS && isRunning(); polls++) {
                    consumer.poll(POLL);
                }
                Thread.sleep(POLL);
            }
        }
    }

    private Map<String, Object> settings(Map<String, Object> own) {
        Map<String, Object> settings = new HashMap<>(own);
        settings.put("bootstrap.servers", address);
        return settings;
    }

    private boolean isRunning() {
        return System.nanoTime() - endNanos < 0;
    }
}
