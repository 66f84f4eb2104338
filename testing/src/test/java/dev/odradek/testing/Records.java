package dev.odradek.testing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Test helpers that use Kafka's clients.
final class Records {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private Records() {}

    static void send(String servers, String topic, String... values) throws Exception {
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", servers),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, value))
                        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }

    /// Returns the first `count` values that the topic's consumer group receives.
    static List<String> receive(String servers, String topic, int count) {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        servers,
                        "group.id",
                        "readers-of-" + topic,
                        "auto.offset.reset",
                        "earliest");
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            List<String> values = new ArrayList<>();
            long untilNanos = System.nanoTime() + TIMEOUT.toNanos();
            while (values.size() < count && System.nanoTime() < untilNanos) {
                for (ConsumerRecord<String, String> each : consumer.poll(Duration.ofSeconds(1))) {
                    values.add(each.value());
                }
            }
            return values;
        }
    }

    /// Polls for up to a minute until the log start offset of partition 0 is at least `offset`.
    static long awaitStart(String servers, String topic, long offset) throws Exception {
        return awaitOffset(servers, topic, OffsetSpec.earliest(), offset);
    }

    /// Polls for up to a minute until the last stable offset of partition 0 is at least `offset`.
    static long awaitStable(String servers, String topic, long offset) throws Exception {
        return awaitOffset(servers, topic, OffsetSpec.latest(), offset);
    }

    private static long awaitOffset(String servers, String topic, OffsetSpec which, long least)
            throws Exception {
        var partition = new TopicPartition(topic, 0);
        var committed = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            return await(
                    found -> found >= least,
                    () ->
                            admin.listOffsets(Map.of(partition, which), committed)
                                    .partitionResult(partition)
                                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                    .offset());
        }
    }

    /// Polls for up to a minute until no group has members.
    ///
    /// @return the number of groups that still have members
    static long awaitNoMembers(String servers) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            return await(
                    found -> found == 0,
                    () ->
                            admin
                                    .listGroups()
                                    .all()
                                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                    .stream()
                                    .filter(group ->
                                            !group.groupState()
                                                    .equals(Optional.of(GroupState.EMPTY)))
                                    .count());
        }
    }

    /// Polls for up to a minute until the value is accepted, and returns the last value.
    static long await(LongPredicate accepted, Callable<Long> probe) throws Exception {
        long untilNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            long found = probe.call();
            if (accepted.test(found) || System.nanoTime() > untilNanos) {
                return found;
            }
        }
    }
}
