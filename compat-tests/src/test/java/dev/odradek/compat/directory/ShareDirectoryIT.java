package dev.odradek.compat.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.traffic.Topics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A share group resumes in a directory that the other implementation wrote, after its members had
/// acknowledged some records. If Apache Kafka is under test, it takes both roles.
@Tag("long")
class ShareDirectoryIT {
    private static final String TOPIC = "jobs";
    private static final String GROUP = "workers";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(200);

    @Test
    void shareGroupResumesInKafkaDirectory() throws Exception {
        roundTrip(Node.Kind.KAFKA);
    }

    @Test
    void shareGroupResumesInOdradekDirectory() throws Exception {
        roundTrip(Node.Kind.ODRADEK);
    }

    private static void roundTrip(Node.Kind filler) throws Exception {
        Node.Kind first = effectiveKind(filler);
        Node.Kind second =
                effectiveKind(filler == Node.Kind.KAFKA ? Node.Kind.ODRADEK : Node.Kind.KAFKA);
        try (Node node = Node.create("share-directory-" + filler.ordinal(), Map.of())) {
            node.format(second).start(first);
            fill(node);

            try (var member = new Worker(node)) {
                assertThat(member.take(8))
                        .isEqualTo(deliveries(0, 1, 1, 1, 2, 1, 3, 1, 4, 1, 5, 1, 6, 1, 7, 1));
                member.acknowledge(AcknowledgeType.ACCEPT, 0, 3);
                member.acknowledge(AcknowledgeType.REJECT, 1);
                member.acknowledge(AcknowledgeType.RELEASE, 2);
                member.commit();
                node.kill();
            }
            node.start(second);

            // Deliveries that were never acknowledged were not persisted.
            try (var member = new Worker(node)) {
                assertThat(member.take(5)).isEqualTo(deliveries(2, 2, 4, 1, 5, 1, 6, 1, 7, 1));
                member.acknowledge(AcknowledgeType.ACCEPT, 2, 5);
                member.acknowledge(AcknowledgeType.RELEASE, 4);
                member.commit();
            }
            node.stop().start(first);

            // A member releases its acquired records when it leaves.
            try (var member = new Worker(node)) {
                assertThat(member.take(3)).isEqualTo(deliveries(4, 2, 6, 2, 7, 2));
                member.acknowledge(AcknowledgeType.ACCEPT, 4, 6, 7);
                member.commit();
            }
            node.stop();
        }
    }

    private static void fill(Node node) throws ExecutionException, InterruptedException {
        var topics = new Topics(node.bootstrap());
        topics.create(TOPIC, 1, Map.of());
        topics.readFromStart(GROUP);
        try (var producer = Clients.of(node.bootstrap()).textProducer()) {
            for (int job = 0; job < 8; job++) {
                producer.send(new ProducerRecord<>(TOPIC, "job " + job)).get();
            }
        }
    }

    /// Returns delivery counts by offset.
    ///
    /// @param numbers pairs of an offset and its delivery count
    private static Map<Long, Short> deliveries(int... numbers) {
        var deliveries = new TreeMap<Long, Short>();
        for (int at = 0; at < numbers.length; at += 2) {
            deliveries.put((long) numbers[at], (short) numbers[at + 1]);
        }
        return deliveries;
    }

    /// The only member of the group.
    private static final class Worker implements AutoCloseable {
        private final KafkaShareConsumer<String, String> consumer;
        private final Map<Long, ConsumerRecord<String, String>> taken = new TreeMap<>();

        Worker(Node node) {
            consumer =
                    Clients.of(node.bootstrap())
                            .with("group.id", GROUP)
                            .with("share.acknowledgement.mode", "explicit")
                            .textShareConsumer();
            consumer.subscribe(List.of(TOPIC));
        }

        /// Waits for the next records, which arrive in a single poll.
        ///
        /// @return the delivery count by offset
        Map<Long, Short> take(int records) {
            Await.within(TIMEOUT)
                    .repeatUntil(
                            "a delivery",
                            () -> !taken.isEmpty(),
                            () ->
                                    consumer.poll(POLL)
                                            .forEach(record -> taken.put(record.offset(), record)));
            assertThat(taken).hasSize(records);
            var deliveries = new TreeMap<Long, Short>();
            taken.forEach((offset, record) -> deliveries.put(offset, record.deliveryCount().get()));
            return deliveries;
        }

        void acknowledge(AcknowledgeType as, long... offsets) {
            for (long offset : offsets) {
                consumer.acknowledge(Objects.requireNonNull(taken.get(offset)), as);
            }
        }

        void commit() {
            consumer.commitSync()
                    .forEach((partition, error) ->
                            assertThat(error).as(partition.toString()).isEmpty());
        }

        @Override
        public void close() {
            consumer.close(Duration.ofSeconds(5));
        }
    }

    private static Node.Kind effectiveKind(Node.Kind kind) {
        return Node.Kind.underTest() == Node.Kind.KAFKA ? Node.Kind.KAFKA : kind;
    }
}
