package dev.odradek.compat.spring;

import dev.odradek.testing.BootstrapServers;
import dev.odradek.testing.Topic;
import dev.odradek.testing.WithOdradek;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;

/// Runs a test with an embedded-broker annotation several times in one JVM. For each run it prints
/// the time from the start of JUnit until a group consumer receives the first record.
final class FirstRecord {
    private static final String TOPIC = "first";
    private static final int RUNS = 6;
    private static long receivedNanos;

    private FirstRecord() {}

    @WithOdradek(topics = @Topic(name = TOPIC))
    static class Odradek {
        @Test
        void timeToFirstRecord(@BootstrapServers String servers) throws Exception {
            sendAndReceive(servers);
        }
    }

    @EmbeddedKafka(topics = TOPIC, partitions = 1)
    static class SpringKafka {
        @Test
        void timeToFirstRecord(EmbeddedKafkaBroker broker) throws Exception {
            sendAndReceive(broker.getBrokersAsString());
        }
    }

    /// @param args the simple name of one of the classes above
    @SuppressWarnings("SystemOut") // the caller reads the output
    public static void main(String[] args) throws Exception {
        Class<?> test = Class.forName(FirstRecord.class.getName() + "$" + args[0]);
        var request =
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectClass(test))
                        .build();
        var line = new StringBuilder(args[0]);
        for (int run = 0; run < RUNS; run++) {
            var summary = new SummaryGeneratingListener();
            long startNanos = System.nanoTime();
            LauncherFactory.create().execute(request, summary);
            if (summary.getSummary().getTestsSucceededCount() != 1) {
                throw new AssertionError(
                        args[0], summary.getSummary().getFailures().getFirst().getException());
            }
            line.append(' ').append(TimeUnit.NANOSECONDS.toMillis(receivedNanos - startNanos));
        }
        System.out.println(line.append(" ms"));
        // Clients of Spring's broker may still be trying to reconnect.
        System.exit(0);
    }

    private static void sendAndReceive(String servers) throws Exception {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        servers,
                        "group.id",
                        "readers",
                        "auto.offset.reset",
                        "earliest");
        try (var producer =
                        new KafkaProducer<>(
                                Map.<String, Object>of("bootstrap.servers", servers),
                                new StringSerializer(),
                                new StringSerializer());
                var consumer =
                        new KafkaConsumer<>(
                                settings, new StringDeserializer(), new StringDeserializer())) {
            producer.send(new ProducerRecord<>(TOPIC, "a spool")).get(60, TimeUnit.SECONDS);
            consumer.subscribe(List.of(TOPIC));
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (consumer.poll(Duration.ofSeconds(1)).isEmpty()) {
                if (System.nanoTime() > deadlineNanos) {
                    throw new AssertionError("no record within a minute");
                }
            }
            receivedNanos = System.nanoTime();
        }
    }
}
