package dev.odradek.compat.clients.programs;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// A share group member that runs as a separate process until it is killed. It releases some
/// records on their first delivery.
///
/// Takes `topic` and the consumer's settings from the system properties. Prints the offsets that it
/// is about to accept or release, with their delivery counts, and then the offsets whose acceptance
/// the broker has confirmed. Times are from the machine's monotonic clock.
///
/// ```
/// accept <nanos> <partition> <offset>:<deliveries> ...
/// release <nanos> <partition> <offset>:<deliveries> ...
/// accepted <nanos> <partition> <offset> ...
/// ```
public final class Work {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int RELEASED_ONE_IN = 40;
    private static final List<String> SETTINGS =
            List.of(
                    "bootstrap.servers",
                    "group.id",
                    "reconnect.backoff.max.ms",
                    "retry.backoff.max.ms",
                    "request.timeout.ms");

    private Work() {}

    public static void main(String[] arguments) {
        var settings = new Properties();
        settings.setProperty("share.acknowledgement.mode", "explicit");
        SETTINGS.forEach(name -> settings.setProperty(name, System.getProperty(name)));
        var bytes = new ByteArrayDeserializer();
        try (var consumer = new KafkaShareConsumer<>(settings, bytes, bytes)) {
            consumer.subscribe(List.of(System.getProperty("topic")));
            while (true) {
                work(consumer, consumer.poll(POLL));
            }
        }
    }

    private static void work(
            KafkaShareConsumer<byte[], byte[]> consumer, ConsumerRecords<byte[], byte[]> records) {
        if (records.isEmpty()) {
            return;
        }
        Map<TopicPartition, List<String>> accepted = new HashMap<>();
        for (TopicPartition partition : records.partitions()) {
            var accept = new ArrayList<String>();
            var release = new ArrayList<String>();
            for (ConsumerRecord<byte[], byte[]> record : records.records(partition)) {
                short deliveries = record.deliveryCount().orElseThrow();
                boolean isReleased = deliveries == 1 && record.offset() % RELEASED_ONE_IN == 0;
                (isReleased ? release : accept).add(record.offset() + ":" + deliveries);
                if (!isReleased) {
                    accepted.computeIfAbsent(partition, _ -> new ArrayList<>())
                            .add(Long.toString(record.offset()));
                }
                consumer.acknowledge(
                        record, isReleased ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
            }
            print("accept", partition, accept);
            print("release", partition, release);
        }
        consumer.commitSync()
                .forEach((partition, error) -> {
                    if (error.isEmpty()) {
                        TopicPartition done = partition.topicPartition();
                        print("accepted", done, accepted.getOrDefault(done, List.of()));
                    }
                });
    }

    private static void print(String what, TopicPartition partition, List<String> offsets) {
        if (!offsets.isEmpty()) {
            System.out.println(
                    String.join(
                            " ",
                            what,
                            Long.toString(System.nanoTime()),
                            Integer.toString(partition.partition()),
                            String.join(" ", offsets)));
        }
    }
}
