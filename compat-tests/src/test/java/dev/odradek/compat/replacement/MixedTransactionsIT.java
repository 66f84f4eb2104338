package dev.odradek.compat.replacement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// An Apache Kafka broker coordinates transactions on a partition that the broker under test leads.
class MixedTransactionsIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(100);

    // The transaction state topic is created before the other broker starts.
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "transaction.state.log.replication.factor", "1",
                    "transaction.state.log.min.isr", "1",
                    "min.insync.replicas", "1");

    @Test
    @Timeout(300)
    void honorsCommitsAndAbortsOfKafkaCoordinator()
            throws InterruptedException, ExecutionException, TimeoutException {
        var shape =
                new Shape(List.of(Shape.Role.COMBINED, Shape.Role.BROKER), Shape.Voters.DYNAMIC);
        try (var cluster =
                Cluster.create("mixed-transactions", shape, SETTINGS)
                        .format()
                        .of(Kind.KAFKA, Kind.underTest())) {
            Node kafka = cluster.member(1).start().node();
            try (var producer =
                    Clients.of(kafka.bootstrap())
                            .with("transactional.id", "payments")
                            .textProducer()) {
                producer.initTransactions();
                cluster.member(2).start();
                lead(kafka, 2);

                write(producer, "a", "b");
                producer.commitTransaction();
                write(producer, "c");
                producer.abortTransaction();
                write(producer, "d");
                producer.commitTransaction();

                assertThat(committed(kafka, 3)).containsExactly("a", "b", "d");
            }
        }
    }

    private static void lead(Node node, int broker)
            throws InterruptedException, ExecutionException, TimeoutException {
        try (var admin = Clients.of(node.bootstrap()).admin()) {
            var topic = new NewTopic(ORDERS.topic(), Map.of(ORDERS.partition(), List.of(broker)));
            admin.createTopics(List.of(topic)).all().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static void write(KafkaProducer<String, String> producer, String... values)
            throws InterruptedException, ExecutionException, TimeoutException {
        producer.beginTransaction();
        for (String value : values) {
            producer.send(new ProducerRecord<>(ORDERS.topic(), value))
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static List<String> committed(Node node, int count) {
        var values = new ArrayList<String>();
        try (var consumer =
                Clients.of(node.bootstrap())
                        .with("isolation.level", "read_committed")
                        .textConsumer()) {
            consumer.assign(List.of(ORDERS));
            consumer.seekToBeginning(List.of(ORDERS));
            Await.within(TIMEOUT)
                    .showing(values::toString)
                    .repeatUntil(
                            count + " records",
                            () -> values.size() >= count,
                            () ->
                                    consumer.poll(POLL)
                                            .forEach(record -> values.add(record.value())));
        }
        return values;
    }
}
