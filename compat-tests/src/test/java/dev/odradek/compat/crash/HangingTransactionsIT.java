package dev.odradek.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.traffic.ClusterAdmin;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Cuts single logs back, as a power failure does, so that their transactions disagree.
class HangingTransactionsIT {
    private static final String STATE = "__transaction_state";

    @AutoClose
    private final Node node =
            Node.create(
                    "hanging-transactions",
                    Map.of(
                            "transaction.state.log.num.partitions", "1",
                            "transaction.abort.timed.out.transaction.cleanup.interval.ms", "1000"));

    private final Clients clients = Clients.of(node.bootstrap());

    @Test
    void abortsAForgottenTransactionAndCommitsOneThatHasCommittedElsewhere() throws Exception {
        node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);
        try (var admin = new ClusterAdmin(node.bootstrap())) {
            Stream.of("a", "b", "c", "d")
                    .forEach(topic -> admin.create(topic, 1, List.of(List.of(1))));
        }
        KafkaProducer<String, String> forgotten = producer("forgotten");
        KafkaProducer<String, String> committed = producer("committed");
        begin(forgotten, "first", "a", "b");
        forgotten.commitTransaction();
        awaitStable("a", "b");
        long stateBytes = Files.size(segment(STATE));
        begin(committed, "committed", "c", "d");
        long bytesBeforeMarker = Files.size(segment("c"));
        committed.commitTransaction();
        awaitStable("d");
        begin(forgotten, "second", "a", "b");
        node.kill();
        forgotten.close(Duration.ZERO);
        committed.close(Duration.ZERO);
        truncate(STATE, stateBytes);
        truncate("c", bytesBeforeMarker);

        node.start(Node.Kind.ODRADEK);

        awaitStable("a", "b");
        assertThat(committedValues("a")).containsExactly("first");
        awaitStable("c");
        assertThat(committedValues("c")).containsExactly("committed");
    }

    @Test
    void restartedProducerDoesNotDecideItsPreviousTransaction() throws Exception {
        node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);
        try (var admin = new ClusterAdmin(node.bootstrap())) {
            admin.create("a", 1, List.of(List.of(1)));
        }
        KafkaProducer<String, String> first = producer("application");
        long stateBytes = Files.size(segment(STATE));
        begin(first, "forgotten", "a");
        node.kill();
        first.close(Duration.ZERO);
        truncate(STATE, stateBytes);
        node.start(Node.Kind.ODRADEK);

        try (KafkaProducer<String, String> second = producer("application")) {
            begin(second, "next", "a");
            second.commitTransaction();
        }

        awaitStable("a");
        assertThat(committedValues("a")).containsExactly("next");
    }

    private KafkaProducer<String, String> producer(String transactionalId) {
        var producer =
                clients.with("transactional.id", transactionalId)
                        .with("transaction.timeout.ms", 10_000)
                        .textProducer();
        producer.initTransactions();
        return producer;
    }

    private static void begin(
            KafkaProducer<String, String> producer, String value, String... topics)
            throws Exception {
        producer.beginTransaction();
        for (String topic : topics) {
            producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }

    private void awaitStable(String... topics) {
        var partitions = Stream.of(topics).map(topic -> new TopicPartition(topic, 0)).toList();
        try (var all = clients.with("isolation.level", "read_uncommitted").consumer();
                var stable = clients.with("isolation.level", "read_committed").consumer()) {
            Await.until(
                    "the end of the transactions in " + partitions,
                    () -> stable.endOffsets(partitions).equals(all.endOffsets(partitions)));
        }
    }

    private List<String> committedValues(String topic) {
        var partition = new TopicPartition(topic, 0);
        var values = new ArrayList<String>();
        try (var consumer = clients.with("isolation.level", "read_committed").textConsumer()) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            Await.until(
                    "the end of " + topic,
                    () -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> values.add(record.value()));
                        return consumer.currentLag(partition).orElse(1) == 0;
                    });
        }
        return values;
    }

    private Path segment(String topic) {
        return node.dataDirectory().resolve(topic + "-0/00000000000000000000.log");
    }

    private void truncate(String topic, long sizeBytes) throws IOException {
        try (var file = FileChannel.open(segment(topic), StandardOpenOption.WRITE)) {
            file.truncate(sizeBytes);
        }
    }
}
